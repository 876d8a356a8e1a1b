import type { Waiting } from "./backlog.ts";
import type { Footprint } from "./footprint.ts";
import type { Random } from "./random.ts";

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
  /** Set for a client whose timers and dials are checked. */
  footprint: Footprint | undefined;
  /**
   * Simulation time until which the process is blocked on a slow disk. Infinity while the process is paused.
   */
  blockedUntilMs = 0;
  /** Simulation time until which the process's disk is busy, regardless of any pause. */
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
  /** The scheduled wake-up at the end of the disk wait, if any events are waiting. */
  wake: { cancelled: boolean } | undefined;
  /** Mean delay between event-loop iterations, in simulated milliseconds. 0 models an idle machine. */
  turnDelayMs = 0;
  /** Earliest time of the next event-loop iteration. Iterations run in the order requested. */
  nextTurnMs = 0;
  /** The share of a core that the process may use; see `spend` in `cpu.ts`. Unlimited work takes no time. */
  cores = Number.POSITIVE_INFINITY;
  /** Number of events run so far. */
  steps = 0;
  /** Calls `run` when `steps` reaches `at`. Used to inject a crash between any two events. */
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

  /** Rate of the process's clock relative to simulation time. */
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
