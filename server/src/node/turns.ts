import { StateDivergence } from "./state-divergence.js";

/** Hooks for handling a fatal error. */
interface Ending {
  /** Marks the data directory as invalid, so that no process starts from it again. */
  disqualify(reason: string): void;
  /** Returns the cause to report for a fatal error. */
  causeOf(error: unknown): unknown;
}

/** Dependencies of {@link Turns}. */
export interface TurnsParts {
  readonly decommission: Ending;
  /** Called once, with the fatal error. */
  readonly onFatal: (error: unknown) => void;
}

/** Schedules a node's work to run at most once per event-loop iteration. Stops permanently after an error. */
export class Turns {
  readonly #parts: TurnsParts;
  #turn: () => void = () => undefined;
  #isScheduled = false;
  #isOver = false;
  #tickTimer: NodeJS.Timeout | undefined;

  constructor(parts: TurnsParts) {
    this.#parts = parts;
  }

  /** Whether the node has stopped, or failed. */
  get over(): boolean {
    return this.#isOver;
  }

  /** Sets the function to run in each iteration of the main loop. */
  begin(turn: () => void): void {
    this.#turn = turn;
  }

  /** Schedules the next iteration of the main loop. */
  schedule(): void {
    if (this.#isScheduled || this.#isOver) return;
    this.#isScheduled = true;
    setImmediate(() => {
      this.#isScheduled = false;
      this.guard(this.#turn);
    });
  }

  /** Runs `work` in a separate event-loop iteration, then schedules the main loop. */
  defer(work: () => void): void {
    setImmediate(() => this.guardAndSchedule(work));
  }

  tickEvery(intervalMs: number, tick: () => void): void {
    this.#tickTimer = setInterval(() => this.guard(tick), intervalMs);
  }

  /** Runs `work` and schedules a turn. */
  guardAndSchedule(work: () => void): void {
    this.guard(() => {
      work();
      this.schedule();
    });
  }

  /** Runs `work`, and treats any exception as fatal. */
  guard(work: () => void): void {
    if (this.#isOver) return;
    try {
      work();
    } catch (error) {
      this.fail(error);
    }
  }

  /** Stops the node after an error, such as a failed disk or a broken invariant. */
  fail(error: unknown): void {
    if (!this.end()) return;
    const { decommission, onFatal } = this.#parts;
    try {
      // Recorded durably before anything else: no node may serve from this data after a restart.
      if (error instanceof StateDivergence && error.certain) decommission.disqualify(error.message);
    } finally {
      onFatal(decommission.causeOf(error));
    }
  }

  /** Stops the main loop. Returns false if it was already stopped. */
  end(): boolean {
    if (this.#isOver) return false;
    this.#isOver = true;
    clearInterval(this.#tickTimer);
    return true;
  }
}
