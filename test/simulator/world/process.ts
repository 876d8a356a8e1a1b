import type { Waiting } from "./backlog.js";
import type { Random } from "./random.js";

/** Salt for a fork of a process's random source; must be unique. */
const BACKLOG_SALT = 11;

/**
 * One simulated operating-system process: a server or a client. Its code sees only its own clock, randomness,
 * disk and network.
 */
export class Process {
  readonly host: string;
  readonly random: Random;
  /** Called when the process ends, for whatever reason; connections close then. */
  readonly onEnd = new Set<(how: "exit" | "power") => void>();
  /** Handles uncaught exceptions. */
  readonly onUncaught: (error: unknown) => void;
  alive = true;
  /** True time until which the process cannot run: its disk is slow, or it is paused (infinite). */
  blockedUntilMs = 0;
  /** True time until which its disk is slow, whether or not the process is also paused. */
  busyUntilMs = 0;
  /**
   * Events that became due while the process was blocked, in order. They run once disk writes and pauses have
   * ended.
   */
  readonly backlog: Waiting[] = [];
  /** Whether the process was blocked for long enough that its backlog is reordered. */
  wasBlocked = false;
  /** Random source for reordering the backlog. */
  readonly orders: Random;
  /** The scheduled end of the wait for the disk, if anything waits for it. */
  wake: { cancelled: boolean } | undefined;
  /** Mean true milliseconds between two turns of its event loop: 0 for an idle machine. */
  turnDelayMs = 0;
  /** Earliest time of the next event-loop iteration. Iterations run in the order requested. */
  nextTurnMs = 0;
  /** Number of events run so far. */
  steps = 0;
  /** Called when `steps` reaches `at`: for a crash between any two events. */
  stepAlarm: { readonly at: number; readonly run: () => void } | undefined;

  #rate = 1;
  #sinceTrueMs = 0;
  #sinceLocalMs: number;
  #wallOffsetMs: number;

  constructor(host: string, random: Random, nowMs: number, onUncaught: (error: unknown) => void) {
    this.host = host;
    this.random = random;
    this.orders = random.fork(BACKLOG_SALT);
    this.onUncaught = onUncaught;
    this.#sinceTrueMs = nowMs;
    this.#sinceLocalMs = random.between(1_000, 1_000_000);
    this.#wallOffsetMs = 1_700_000_000_000 + random.between(-60_000, 60_000);
  }

  /** Local milliseconds per true millisecond. */
  get clockRate(): number {
    return this.#rate;
  }

  setClockRate(rate: number, trueMs: number): void {
    this.#sinceLocalMs = this.monotonicMs(trueMs);
    this.#sinceTrueMs = trueMs;
    this.#rate = rate;
  }

  /** Sets the wall clock forwards or backwards. As on a real machine, the monotonic clock is unaffected. */
  jumpWallClock(byMs: number): void {
    this.#wallOffsetMs += byMs;
  }

  monotonicMs(trueMs: number): number {
    return this.#sinceLocalMs + (trueMs - this.#sinceTrueMs) * this.#rate;
  }

  wallMs(trueMs: number): number {
    return Math.floor(this.#wallOffsetMs + trueMs);
  }
}
