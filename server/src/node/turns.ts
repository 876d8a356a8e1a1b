import { StateDivergence } from "./state-divergence.ts";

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

/** What the ticks of a node drive. */
export interface Ticked {
  readonly tickMs: number;
  /** Counts one tick. */
  onTick(): void;
  /** Does the periodic work, `ticks` ticks after it was last done. */
  onWake(ticks: number): void;
  /** Returns the number of ticks until the first one that must be acted on. */
  idleTicks(): number;
}

/** The longest sleep of an idle node, in milliseconds, unless a single tick is longer. */
const SLEEP_MS_MAX = 100;

/**
 * Schedules a node's work to run at most once per event-loop iteration. Stops permanently after an error.
 *
 * A wake-up costs more than the work of a tick, so an idle node sleeps through several ticks. Invariants:
 * - The ticks that have passed are counted before a peer's input is handled, so sleeping changes no timeout.
 * - The node wakes for the first tick that must be acted on, even if input has changed which one that is.
 * - A pause of the process counts as one sleep, however long it lasts.
 */
export class Turns {
  readonly #parts: TurnsParts;
  #turn: () => void = () => undefined;
  #isScheduled = false;
  #isOver = false;
  #ticked: Ticked | undefined;
  #tickTimer: NodeJS.Timeout | undefined;
  /** The current sleep: when it began, how many ticks it lasts, and how many of them were counted. */
  #sleep = { sinceMs: 0, ticks: 1, counted: 0 };

  constructor(parts: TurnsParts) {
    this.#parts = parts;
  }

  /** Whether the node has stopped, or failed. */
  get isStopped(): boolean {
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
      this.#run(this.#turn);
    });
  }

  /** Runs `work` in a separate event-loop iteration, then schedules the main loop. */
  defer(work: () => void): void {
    setImmediate(() => this.guardAndSchedule(work));
  }

  /** Starts the ticks, with their first sleep. Each wake-up starts the next one. */
  drive(ticked: Ticked): void {
    this.#ticked = ticked;
    const ticks = Math.max(1, Math.min(ticked.idleTicks(), Math.floor(SLEEP_MS_MAX / ticked.tickMs)));
    this.#sleep = { sinceMs: performance.now(), ticks, counted: 0 };
    this.#setTimer(ticked, 0);
  }

  /** Counts the ticks that have passed in the current sleep. The last one is left to the timer. */
  #countTicks(): void {
    const sleep = this.#sleep;
    if (sleep.ticks === 1 || this.#ticked === undefined) return;
    const passed = Math.floor((performance.now() - sleep.sinceMs) / this.#ticked.tickMs);
    for (; sleep.counted < Math.min(passed, sleep.ticks - 1); sleep.counted++) this.#ticked.onTick();
  }

  #setTimer(ticked: Ticked, sleptMs: number): void {
    const { ticks } = this.#sleep;
    const wake = (): void => {
      for (let tick = this.#sleep.counted; tick < ticks; tick++) ticked.onTick();
      this.drive(ticked);
      ticked.onWake(ticks);
    };
    clearTimeout(this.#tickTimer);
    this.#tickTimer = setTimeout(() => this.#run(wake), Math.max(1, ticks * ticked.tickMs - sleptMs));
  }

  /** Runs a turn, and shortens the sleep if the turn has left something to do. */
  #run(turn: () => void): void {
    this.guard(() => {
      this.#countTicks();
      turn();
      const sleep = this.#sleep;
      if (sleep.ticks === 1 || this.#ticked === undefined || this.#isOver) return;
      const ticks = sleep.counted + Math.max(1, this.#ticked.idleTicks());
      if (ticks >= sleep.ticks) return;
      sleep.ticks = ticks;
      this.#setTimer(this.#ticked, performance.now() - sleep.sinceMs);
    });
  }

  /** Runs `work`, which gives Raft input from a peer, and schedules a turn. */
  input(work: () => void): void {
    this.guard(() => this.#countTicks());
    this.guardAndSchedule(work);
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
    clearTimeout(this.#tickTimer);
    return true;
  }
}
