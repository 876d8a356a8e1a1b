/** Indexes into the shared memory. */
const VALID_UNTIL = 0;
const RESPONSIVE_AT = 1;

/**
 * What the threads that keep a lease alive know about it, in shared memory. Times are in milliseconds of each
 * thread's own `performance.now()`.
 *
 * Threads have no clock in common: under Bun and Deno even `process.hrtime` starts anew in each. The memory
 * holds times of the application's thread, and another thread converts them with readings that it is sent.
 *
 * Invariant: the offset is never too large, so a converted expiry is never later than the real one.
 */
export class SharedLease {
  readonly memory: SharedArrayBuffer;
  /** The shared timestamps, in microseconds on the application thread's clock. */
  readonly #times: BigInt64Array;
  /** A lower bound on how far the application thread's clock is ahead of this thread's. */
  #offsetMicros = 0;

  /** Another thread passes the `memory` of the application's instance, and a reading of its clock. */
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

  /** Until when the lease is sure to live, as far as any thread knows. */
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
