import { bounds } from "../bounds.ts";
import { processWide } from "../process/process-wide.ts";

/** One instant on a node's clock, the local wall clock and the local monotonic clock. */
interface Measurement {
  readonly clusterMs: number;
  readonly wallMs: number;
  readonly runningMs: number;
  /** Aborted once a test cluster's clock has jumped. */
  readonly jumped: AbortSignal;
}

/**
 * If the wall clock and the monotonic clock diverge by more than this many milliseconds, the wall clock was
 * changed.
 */
const DRIFT_MAX_MS = 1_000;

/** `advanceMessages` of a test cluster calls `announce`, since no client could notice that jump. */
const jumps = processWide("clock-jumps", {
  next: new AbortController(),
  announce(): void {
    const jump = this.next;
    this.next = new AbortController();
    jump.abort();
  },
});

/**
 * The servers' time, in Unix milliseconds.
 *
 * Invariant: clients agree on it as closely as the servers' clocks do, regardless of their local clocks or
 * changes to them. Until a node reports its time, local time is used.
 */
export class ClusterClock {
  readonly #fetchTime: () => Promise<number>;
  #last: Measurement | undefined;
  #measuring: Promise<void> | undefined;

  /** `fetchTime` requests a node's time. */
  constructor(fetchTime: () => Promise<number>) {
    this.#fetchTime = fetchTime;
  }

  /** Aborted when a test cluster in this process next advances its clock. */
  get nextJump(): AbortSignal {
    return jumps.next.signal;
  }

  /** The current estimate of the time, without a request. */
  get nowMs(): number {
    if (this.#last === undefined) return Date.now();
    return this.#last.clusterMs + performance.now() - this.#last.runningMs;
  }

  /**
   * The current time. Queries a node if the last measurement is old, or the local clock has been set since.
   * Never rejects.
   */
  async now(): Promise<number> {
    if (!this.#isFresh()) {
      this.#measuring ??= this.#measure().finally(() => {
        this.#measuring = undefined;
      });
      await this.#measuring;
    }
    return this.nowMs;
  }

  #isFresh(): boolean {
    if (this.#last === undefined || this.#last.jumped.aborted) return false;
    const ranMs = performance.now() - this.#last.runningMs;
    const driftMs = Date.now() - this.#last.wallMs - ranMs;
    return ranMs < bounds.clockRefreshMs && Math.abs(driftMs) < DRIFT_MAX_MS;
  }

  async #measure(): Promise<void> {
    const jumped = this.nextJump;
    // If the request fails, the next call retries it.
    const reportedMs = await this.#fetchTime().catch(() => undefined);
    if (reportedMs === undefined) return;
    if (jumped.aborted) return this.#measure();
    this.#last = { clusterMs: reportedMs, wallMs: Date.now(), runningMs: performance.now(), jumped };
  }
}
