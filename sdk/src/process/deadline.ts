import { clearImmediately, immediately } from "./immediate.ts";
import { after, type LongTimer } from "./long-timer.ts";

/** A timer this late indicates a process pause, since even a busy event-loop iteration is shorter. */
const PROCESS_PAUSE_MS = 50;

/**
 * The maximum grace period after a process pause. It allows several round trips to a healthy cluster, and
 * adds little to the user's wait.
 */
export const CATCH_UP_MAX_MS = 1_000;

/**
 * A timeout that tolerates process pauses.
 *
 * Invariant: a response that arrived before the deadline counts. Timers run before sockets are read, so after
 * a pause (a long computation, a suspended container) a plain timer would fire ahead of responses that have
 * already arrived. This deadline fires only after the sockets have been read. If a pause overran it, it is
 * extended by the overrun, up to `CATCH_UP_MAX_MS`, since the request may not even have been sent.
 *
 * Do not use it for leases: `LeaseClock` reports a possible expiry immediately.
 */
export class Deadline {
  readonly #timeoutMs: number;
  readonly #onExpire: () => void;
  readonly #hasProgressed: (() => boolean) | undefined;
  #atMs: number;
  #timer: LongTimer;
  #immediate: NodeJS.Immediate | undefined;
  #wasExtended = false;
  #passed = false;
  #keepsAlive = true;

  /**
   * The deadline expires after `timeoutMs`, or never for Infinity. It keeps the process alive until it
   * expires or is cancelled. If `hasProgressed` returns true at that time, the timeout restarts instead.
   */
  constructor(timeoutMs: number, onExpire: () => void = () => undefined, hasProgressed?: () => boolean) {
    this.#timeoutMs = timeoutMs;
    this.#hasProgressed = hasProgressed;
    this.#onExpire = onExpire;
    this.#atMs = performance.now() + timeoutMs;
    this.#timer = after(timeoutMs, () => this.#due());
  }

  get passed(): boolean {
    return this.#passed;
  }

  /** The remaining time in milliseconds. It is 0 only after the deadline has expired. */
  get leftMs(): number {
    return this.#passed ? 0 : Math.max(1, this.#atMs - performance.now());
  }

  /** Lets the process end before a new deadline expires. */
  unref(): this {
    this.#keepsAlive = false;
    this.#timer.cancel();
    this.#timer = after(this.leftMs, () => this.#due(), false);
    return this;
  }

  /** Cancels the deadline. */
  cancel(): void {
    this.#timer.cancel();
    clearImmediately(this.#immediate);
  }

  #due(): void {
    const nowMs = performance.now();
    const lateMs = nowMs - this.#atMs;
    if (!this.#wasExtended && lateMs >= PROCESS_PAUSE_MS) {
      this.#wasExtended = true;
      const moreMs = Math.min(lateMs, CATCH_UP_MAX_MS);
      this.#atMs = nowMs + moreMs;
      this.#timer = after(moreMs, () => this.#due(), this.#keepsAlive);
      return;
    }
    this.#immediate = immediately(() => {
      if (this.#hasProgressed?.()) {
        this.#atMs = performance.now() + this.#timeoutMs;
        this.#timer = after(this.#timeoutMs, () => this.#due(), this.#keepsAlive);
        return;
      }
      this.#passed = true;
      this.#onExpire();
    });
  }
}

/**
 * Applies the rules of {@link Deadline} to many deadlines that share a ticker, by providing the time to
 * compare them with.
 */
export class DeadlineTicks {
  readonly #tickMs: number;
  #tickedAtMs: number;
  #stall: { readonly sinceMs: number; readonly untilMs: number } | undefined;

  /** `tickMs` is the tick interval, and `nowMs` is the start time. */
  constructor(tickMs: number, nowMs: number) {
    this.#tickMs = tickMs;
    this.#tickedAtMs = nowMs;
  }

  /**
   * Returns the time against which deadlines are checked. During the grace period after a process pause, this
   * is the time before the pause.
   */
  tick(nowMs: number): number {
    const beforeMs = this.#tickedAtMs;
    this.#tickedAtMs = nowMs;
    if (this.#stall !== undefined) {
      if (nowMs < this.#stall.untilMs) return this.#stall.sinceMs;
      // Check the deadlines once before granting another grace period, so that they still expire if timers
      // are always late.
      this.#stall = undefined;
      return nowMs;
    }
    const lateMs = nowMs - beforeMs - this.#tickMs;
    if (lateMs < PROCESS_PAUSE_MS) return nowMs;
    this.#stall = { sinceMs: beforeMs, untilMs: nowMs + Math.min(lateMs, CATCH_UP_MAX_MS) };
    return beforeMs;
  }
}
