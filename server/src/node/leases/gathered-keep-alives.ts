import { nodeBounds } from "../bounds.ts";

/** The share of its session's TTL for which a keepalive may wait. */
const TTL_SHARE = 1 / 40;
/** A larger batch saves little more, and only delays its keepalives. */
const BATCH_MAX = 32;

/**
 * Batches keepalives that arrive close together into one event-loop iteration, where they share one message
 * to the leader and one leadership confirmation. Those cost several times as much as the keepalive itself.
 *
 * Invariant: each keepalive is released exactly once, in arrival order, within `keepAlivesGatheredMs` and
 * `TTL_SHARE` of its TTL. An isolated one is released immediately.
 */
export class GatheredKeepAlives {
  #waiting: (() => void)[] = [];
  /** Runs for `keepAlivesGatheredMs` after each release. */
  #timer: NodeJS.Timeout | undefined;
  #dueAtMs = 0;

  add(ttlMs: number, resumeWork: () => void): void {
    this.#waiting.push(resumeWork);
    if (this.#timer === undefined || this.#waiting.length >= BATCH_MAX) this.#due();
    else if (performance.now() + TTL_SHARE * ttlMs < this.#dueAtMs) this.#schedule(TTL_SHARE * ttlMs);
  }

  /** Releases the waiting keepalives now. */
  release(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    for (const resumeWork of this.#waiting.splice(0)) resumeWork();
  }

  #schedule(delayMs: number): void {
    clearTimeout(this.#timer);
    this.#dueAtMs = performance.now() + delayMs;
    this.#timer = setTimeout(() => this.#due(), delayMs);
  }

  #due(): void {
    const due = this.#waiting;
    this.#waiting = [];
    if (due.length > 0) this.#schedule(nodeBounds.keepAlivesGatheredMs);
    else this.#timer = undefined;
    for (const resumeWork of due) resumeWork();
  }
}
