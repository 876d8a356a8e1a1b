import { type BackoffOptions, backoffMs } from "../../process/backoff.ts";
import type { ServiceInstance } from "./instance.ts";

/**
 * How long a failed instance is excluded from selection, in milliseconds. The time starts at about a second
 * and doubles with each further failure, so a single failure has little effect and a dead instance receives
 * only occasional requests.
 */
const ejection: BackoffOptions = { baseMs: 1_000, maxMs: 30_000 };

/** Tracks the service instances that are temporarily skipped (ejected) after a reported failure. */
export class Ejections {
  readonly #random: () => number;
  readonly #ejected = new Map<string, { readonly failures: number; readonly untilMs: number }>();

  /** `random` returns a number in [0, 1). */
  constructor(random: () => number) {
    this.#random = random;
  }

  /** Records a failure of an instance at `nowMs`, a monotonic clock time. */
  failed(id: string, nowMs: number): void {
    // Forget the instances that have not failed for a long time, which resets their backoff.
    for (const [each, { untilMs }] of this.#ejected) if (nowMs - untilMs > ejection.maxMs) this.forget(each);
    const { failures = 0, untilMs = nowMs } = this.#ejected.get(id) ?? {};
    // Ignore failures of requests that were in flight when the instance was ejected.
    if (nowMs < untilMs) return;
    const durationMs = backoffMs(failures, ejection, () => (1 + this.#random()) / 2);
    this.#ejected.set(id, { failures: failures + 1, untilMs: nowMs + durationMs });
  }

  /** Clears the state of an instance that was removed or restarted. */
  forget(id: string): void {
    this.#ejected.delete(id);
  }

  /** Filters out ejected instances. If none would remain, returns all of them. */
  without(instances: readonly ServiceInstance[], nowMs: number): readonly ServiceInstance[] {
    if (this.#ejected.size === 0) return instances;
    const left = instances.filter(({ id }) => nowMs >= (this.#ejected.get(id)?.untilMs ?? nowMs));
    return left.length === 0 ? instances : left;
  }
}
