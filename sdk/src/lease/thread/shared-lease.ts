/** Indexes into the shared memory. */
const VALID_UNTIL = 0;
const RESPONSIVE_AT = 1;

/**
 * Lease state shared between the threads that renew it. Each thread passes and receives times on its own
 * `performance.now()` clock.
 *
 * Threads have no common clock: under Bun and Deno even `process.hrtime` has a per-thread origin. Shared
 * memory stores times on the application thread's clock, and the worker converts them using clock readings
 * sent by that thread.
 *
 * Invariant: the offset is never overestimated, so a converted expiry is never later than the real one.
 */
export class SharedLease {
  readonly memory: SharedArrayBuffer;
  /** The shared timestamps, in microseconds on the application thread's clock. */
  readonly #times: BigInt64Array;
  /** A lower bound on how far the application thread's clock is ahead of this thread's. */
  #offsetMicros = 0;

  /**
   * The worker thread passes the `memory` of the application thread's instance, and a reading of that
   * thread's clock.
   */
  constructor(shared?: { readonly memory: SharedArrayBuffer; readonly clockMs: number }) {
    this.memory = shared?.memory ?? new SharedArrayBuffer(2 * BigInt64Array.BYTES_PER_ELEMENT);
    this.#times = new BigInt64Array(this.memory);
    if (shared !== undefined) this.#offsetMicros = microsAhead(shared.clockMs);
  }

  /**
   * Updates the clock offset from a reading of the application thread's clock. The least delayed reading is
   * used.
   */
  synchronize(clockMs: number): void {
    this.#offsetMicros = Math.max(this.#offsetMicros, microsAhead(clockMs));
  }

  /** The time until which the lease is guaranteed to be valid, based on renewals by any thread. */
  get validUntilMs(): number {
    return this.#read(VALID_UNTIL);
  }

  /** When the application's thread last checked the lease. */
  get responsiveAtMs(): number {
    return this.#read(RESPONSIVE_AT);
  }

  /** Extends the time until which the lease is known to be valid. An earlier time is ignored. */
  extend(validUntilMs: number): void {
    const until = this.#micros(validUntilMs);
    for (;;) {
      const known = Atomics.load(this.#times, VALID_UNTIL);
      if (until <= known || Atomics.compareExchange(this.#times, VALID_UNTIL, known, until) === known) return;
    }
  }

  /** Records that the application's thread is responsive. */
  markResponsive(): void {
    Atomics.store(this.#times, RESPONSIVE_AT, this.#micros(performance.now()));
  }

  #read(place: number): number {
    return (Number(Atomics.load(this.#times, place)) - this.#offsetMicros) / 1_000;
  }

  #micros(milliseconds: number): bigint {
    return BigInt(Math.round(milliseconds * 1_000 + this.#offsetMicros));
  }
}

function microsAhead(clockMs: number): number {
  return (clockMs - performance.now()) * 1_000;
}
