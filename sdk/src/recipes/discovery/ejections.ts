import { type BreakerOptions, CircuitBreaker } from "../../endpoints/circuit-breaker.js";
import type { ServiceInstance } from "./instance.js";

/**
 * How long an instance is not picked after a failure, in milliseconds: about a second, and twice as long each
 * time that it fails again. So one lost request costs little, and a dead instance only a request now and
 * then.
 */
const ejection: BreakerOptions = { failuresMax: 1, open: { baseMs: 1_000, maxMs: 30_000 } };

/** Tracks the service instances that are temporarily skipped (ejected) after a reported failure. */
export class Ejections {
  readonly #random: () => number;
  readonly #breakers = new Map<string, CircuitBreaker>();

  /** `random` returns a number from 0 to below 1. */
  constructor(random: () => number) {
    this.#random = random;
  }

  /** An instance has failed at `nowMs` of the monotonic clock. */
  failed(id: string, nowMs: number): void {
    let breaker = this.#breakers.get(id);
    // Reset the backoff if the instance has been healthy for a long time.
    if (breaker === undefined || nowMs - breaker.openUntilMs > ejection.open.maxMs) {
      breaker = new CircuitBreaker(ejection, this.#random);
      this.#breakers.set(id, breaker);
    }
    // Ignore failures of requests that were in flight when the instance was ejected.
    if (breaker.state(nowMs) !== "open") breaker.failed(nowMs);
  }

  /** Clears the state of an instance that was removed or restarted. */
  forget(id: string): void {
    this.#breakers.delete(id);
  }

  /** Filters out ejected instances. If none would remain, returns all of them. */
  without(instances: readonly ServiceInstance[], nowMs: number): readonly ServiceInstance[] {
    if (this.#breakers.size === 0) return instances;
    const left = instances.filter(({ id }) => this.#breakers.get(id)?.state(nowMs) !== "open");
    return left.length === 0 ? instances : left;
  }
}
