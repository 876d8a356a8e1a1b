import { uptime } from "node:os";

/** Smaller differences between two clocks do not count as a jump, in milliseconds. */
const JUMP_MS = 50;
/** The resolution of the system uptime in milliseconds, with a margin. */
const uptimeStepMs = process.platform === "darwin" ? 1_050 : JUMP_MS;

/** The clocks of a machine, in milliseconds. */
export interface Clocks {
  /** Stops while the machine is suspended. */
  readonly monotonicMs: () => number;
  /** Advances during a suspend, but can be set. */
  readonly wallMs: () => number;
  /** Advances during a suspend and cannot be set, but needs a system call. Undefined if unavailable. */
  readonly uptimeMs: () => number | undefined;
}

const machine: Clocks = {
  monotonicMs: () => performance.now(),
  wallMs: () => Date.now(),
  uptimeMs: () => {
    try {
      return uptime() * 1_000;
    } catch {
      return undefined;
    }
  },
};

/**
 * Measures how long the machine was suspended. A wall clock jump cheaply indicates a possible suspend, and
 * the uptime distinguishes it from a clock change. A VM pause that stops all clocks is not detected.
 */
export class SleepMeter {
  readonly #clocks: Clocks;
  /** How far the other clocks are ahead of the monotonic one. */
  #wallAheadMs: number;
  #uptimeAheadMs: number | undefined;

  constructor(clocks = machine) {
    this.#clocks = clocks;
    const wallMs = clocks.wallMs();
    const monotonicMs = clocks.monotonicMs();
    this.#wallAheadMs = wallMs - monotonicMs;
    this.#uptimeAheadMs = this.#uptimeAhead(monotonicMs);
  }

  /** Milliseconds for which the machine was suspended since the last call. */
  poll(): number {
    // Read the wall clock first, so that a process pause between the two readings is not mistaken for a
    // system suspend.
    const wallMs = this.#clocks.wallMs();
    const monotonicMs = this.#clocks.monotonicMs();
    const wallJumpMs = wallMs - monotonicMs - this.#wallAheadMs;
    if (Math.abs(wallJumpMs) < JUMP_MS) return 0;
    this.#wallAheadMs += wallJumpMs;
    const before = this.#uptimeAheadMs;
    this.#uptimeAheadMs = this.#uptimeAhead(monotonicMs);
    if (before === undefined || this.#uptimeAheadMs === undefined) return 0;
    const sleptMs = this.#uptimeAheadMs - before;
    if (Math.abs(wallJumpMs - sleptMs) <= uptimeStepMs) return Math.max(0, wallJumpMs);
    return sleptMs > uptimeStepMs ? sleptMs : 0;
  }

  #uptimeAhead(monotonicMs: number): number | undefined {
    const uptimeMs = this.#clocks.uptimeMs();
    return uptimeMs === undefined ? undefined : uptimeMs - monotonicMs;
  }
}
