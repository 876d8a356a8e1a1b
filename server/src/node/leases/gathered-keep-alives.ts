import { bounds } from "../../bounds.js";

/**
 * Batches keepalives that arrive close together into one event-loop iteration, where they share one message
 * to the leader and one leadership confirmation. Those cost several times as much as the keepalive itself.
 *
 * Invariant: each keepalive is released exactly once, in arrival order, within `keepAlivesGatheredMs`. An
 * isolated one is released immediately.
 */
export class GatheredKeepAlives {
  #waiting: (() => void)[] = [];
  /** Runs for `keepAlivesGatheredMs` after each release. */
  #timer: NodeJS.Timeout | undefined;

  add(resumeWork: () => void): void {
    this.#waiting.push(resumeWork);
    if (this.#timer === undefined) this.#due();
  }

  /** Releases the waiting keepalives now. */
  release(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    for (const resumeWork of this.#waiting.splice(0)) resumeWork();
  }

  #due(): void {
    const due = this.#waiting;
    this.#waiting = [];
    this.#timer = due.length === 0 ? undefined : setTimeout(() => this.#due(), bounds.keepAlivesGatheredMs);
    for (const resumeWork of due) resumeWork();
  }
}
