import { SleepMeter } from "../process/sleep-meter.ts";

/**
 * The interval between clock checks in milliseconds, which bounds how late a lapse is reported after a
 * suspend. Aligning the checks of all leases saves no CPU time, even with 600 in a process.
 */
const POLL_INTERVAL_MS = 1_000;

/** The time until which a lease is guaranteed valid, shared between the threads that renew it. */
export interface SharedValidity {
  readonly validUntilMs: number;
  extend(validUntilMs: number): void;
}

/**
 * A conservative client-side estimate of a lease's expiry: one TTL after the last acknowledged keepalive was
 * *sent*. The servers start counting later, so the lease cannot expire before then. Uses the monotonic clock,
 * plus any system suspend time that `SleepMeter` can detect. Only fencing protects against undetected
 * suspends.
 */
export class LeaseClock {
  readonly #now: () => number;
  readonly #onLapse: () => void;
  readonly #shared: SharedValidity | undefined;
  readonly #sleep: Pick<SleepMeter, "poll">;
  /** When a system suspend was detected. Keepalives sent before then may be too old to count. */
  #wokenAtMs = Number.NEGATIVE_INFINITY;
  /**
   * The shared deadline when the suspend was detected. It is invalid, because it does not account for the
   * suspend.
   */
  #outdatedMs = Number.NEGATIVE_INFINITY;
  #validUntilMs: number;
  #timer: NodeJS.Timeout | undefined;
  #lapsed = false;
  #stopped = false;

  /** `onLapse` is called when the lease may have expired, and at most once between renewals. */
  constructor(
    sentAtMs: number,
    ttlMs: number,
    onLapse: () => void,
    now = () => performance.now(),
    shared?: SharedValidity,
    sleep: Pick<SleepMeter, "poll"> = new SleepMeter(),
  ) {
    this.#sleep = sleep;
    this.#now = now;
    this.#onLapse = onLapse;
    this.#shared = shared;
    this.#validUntilMs = sentAtMs + ttlMs;
    shared?.extend(this.#validUntilMs);
    this.#arm();
  }

  /** Whether the lease may have expired. Reads the clock, so it is correct even when timers are late. */
  get lapsed(): boolean {
    if (!this.#lapsed && this.#isOver) this.#lapse();
    return this.#lapsed;
  }

  get validUntilMs(): number {
    return this.#validUntilMs;
  }

  get #isOver(): boolean {
    this.#countSleep();
    if (this.#now() < this.#validUntilMs) return false;
    const sharedMs = this.#shared?.validUntilMs ?? 0;
    if (sharedMs > this.#outdatedMs) this.#validUntilMs = Math.max(this.#validUntilMs, sharedMs);
    return this.#now() >= this.#validUntilMs;
  }

  #countSleep(): void {
    const sleptMs = this.#sleep.poll();
    if (sleptMs === 0) return;
    this.#validUntilMs -= sleptMs;
    this.#wokenAtMs = this.#now();
    this.#outdatedMs = this.#shared?.validUntilMs ?? this.#outdatedMs;
  }

  /** Records that a keepalive sent at `sentAtMs` renewed the lease for `ttlMs`. */
  renew(sentAtMs: number, ttlMs: number): void {
    this.#countSleep();
    const validUntilMs = sentAtMs + ttlMs;
    if (this.#stopped || sentAtMs < this.#wokenAtMs) return;
    if (validUntilMs <= this.#validUntilMs || validUntilMs <= this.#now()) return;
    // A late response must not hide that the lease may have expired in the meantime.
    if (!this.#lapsed && this.#isOver) this.#lapse();
    // `onLapse` may have stopped this clock.
    if (this.#stopped) return;
    this.#validUntilMs = validUntilMs;
    this.#shared?.extend(validUntilMs);
    this.#lapsed = false;
    this.#arm();
  }

  /** Stops the clock permanently, and reports a lapse if it has not already. */
  stop(): void {
    this.#stopped = true;
    clearTimeout(this.#timer);
    if (!this.#lapsed) this.#lapse();
  }

  #lapse(): void {
    this.#lapsed = true;
    clearTimeout(this.#timer);
    this.#onLapse();
  }

  #arm(): void {
    clearTimeout(this.#timer);
    const remainingMs = Math.min(POLL_INTERVAL_MS, Math.max(0, Math.ceil(this.#validUntilMs - this.#now())));
    this.#timer = setTimeout(() => {
      if (!this.lapsed) this.#arm();
    }, remainingMs);
    this.#timer.unref();
  }
}
