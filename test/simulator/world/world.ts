import { interleaved } from "./backlog.ts";
import { EventQueue, type Scheduled } from "./event-queue.ts";
import type { Process } from "./process.ts";
import { Trace } from "./trace.ts";

interface WorldEvent extends Scheduled {
  readonly process: Process | undefined;
  readonly label: string;
  readonly run: () => void;
  /** Details, only computed if they are shown. */
  readonly detail: (() => string) | undefined;
  /** The connection that delivers the event; undefined for the process's own events. */
  readonly lane: object | undefined;
  cancelled: boolean;
}

/** A handle for cancelling a scheduled event. */
export interface Cancellable {
  cancelled: boolean;
}

/** Minimum wait for the disk, in milliseconds, after which the backlog is reordered. */
const STANDSTILL_MIN_MS = 50;

/** Runs every callback queued by the code of an event: Node's microtasks and `process.nextTick`. */
const drainCallbacks = (process as unknown as { _tickCallback(): void })._tickCallback;

/**
 * The discrete-event scheduler. It keeps the global simulation clock ("true time"), and runs one event at a
 * time. Each event belongs to a process. Its code, including promise continuations, sees that process's
 * clock, randomness, disk and network.
 */
export class World {
  /** The milliseconds of CPU time that each host has spent on clients, whatever its limit. */
  readonly workMs = new Map<string, number>();
  readonly trace = new Trace();
  /** The process whose code is running. */
  current: Process | undefined;
  /** Called after every event of a live process. */
  afterStep: (process: Process) => void = () => undefined;
  /** Called before every event of a process. */
  beforeStep: (process: Process) => void = () => undefined;
  #nowMs = 0;
  #order = 0;
  #events = 0;
  readonly #queue = new EventQueue<WorldEvent>();
  /** Events to run before time advances. */
  #immediate: WorldEvent[] = [];
  #immediateAt = 0;

  /** The global simulation time in milliseconds, unaffected by clock drift. */
  get nowMs(): number {
    return this.#nowMs;
  }

  /** Number of events run so far. */
  get events(): number {
    return this.#events;
  }

  /**
   * Schedules `run` in `process`, or in the simulator itself if `process` is undefined. `lane` identifies the
   * connection on which the event arrives.
   */
  at(
    atMs: number,
    process: Process | undefined,
    label: string,
    run: () => void,
    detail?: () => string,
    lane?: object,
  ): Cancellable {
    const event = this.#event(atMs, process, label, run, detail, lane);
    this.#queue.push(event);
    return event;
  }

  after(delayMs: number, process: Process | undefined, label: string, run: () => void): Cancellable {
    return this.at(this.#nowMs + Math.max(0, delayMs), process, label, run);
  }

  /** Schedules `run` immediately after the current event, without advancing time. */
  soon(process: Process | undefined, label: string, run: () => void): Cancellable {
    const event = this.#event(this.#nowMs, process, label, run, undefined, undefined);
    this.#immediate.push(event);
    return event;
  }

  #event(
    atMs: number,
    process: Process | undefined,
    label: string,
    run: () => void,
    detail: (() => string) | undefined,
    lane: object | undefined,
  ): WorldEvent {
    return { atMs, order: this.#order++, process, label, run, detail, lane, cancelled: false };
  }

  /** Runs events until `untilMs`, or until `done` returns true after an event. */
  run(untilMs: number, done: () => boolean): void {
    while (!done()) {
      const event = this.#next(untilMs);
      if (event === undefined) {
        this.#nowMs = Math.max(this.#nowMs, untilMs);
        return;
      }
      if (!event.cancelled) this.#dispatch(event);
    }
  }

  #next(untilMs: number): WorldEvent | undefined {
    const immediate = this.#immediate[this.#immediateAt];
    if (immediate !== undefined) {
      this.#immediateAt++;
      if (this.#immediateAt === this.#immediate.length) {
        this.#immediate = [];
        this.#immediateAt = 0;
      }
      return immediate;
    }
    const event = this.#queue.pop();
    if (event === undefined) return undefined;
    if (event.atMs > untilMs) {
      // Requeue the event, because an earlier one may be scheduled before the next call to `run`.
      this.#queue.push(event);
      return undefined;
    }
    this.#nowMs = Math.max(this.#nowMs, event.atMs);
    return event;
  }

  #dispatch(event: WorldEvent): void {
    const { process } = event;
    if (process === undefined) {
      this.#events++;
      this.trace.note(this.#nowMs, "world", event.label);
      event.run();
      return;
    }
    if (!process.alive) return;
    if (process.blockedUntilMs > this.#nowMs) {
      // Most events occupy a process with limited CPU time again, so its others keep their places.
      const isLimited = process.cores < Number.POSITIVE_INFINITY;
      const run = isLimited ? () => this.#execute(process, event) : () => this.#requeue(event);
      process.backlog.push({ lane: event.lane, run });
      this.#runBacklog(process);
      return;
    }
    this.#execute(process, event);
  }

  #execute(process: Process, event: WorldEvent): void {
    if (event.cancelled || !process.alive) return;
    this.#events++;
    this.trace.note(this.#nowMs, process.host, event.label, event.detail);
    this.runIn(process, event.run);
  }

  #requeue(event: WorldEvent): void {
    if (event.cancelled) return;
    // Reuse the object, so that the caller's handle can still cancel it.
    this.#queue.push(Object.assign(event, { atMs: this.#nowMs, order: this.#order++ }));
  }

  /**
   * Runs the backlog now, or when the disk write completes. Pauses and disk waits share one queue, so that a
   * pause within a slow write cannot let later events go first. After a long block the queue is reordered
   * once.
   */
  #runBacklog(process: Process): void {
    if (process.blockedUntilMs <= this.#nowMs) {
      const waiting = process.backlog.splice(0);
      const order = process.wasBlocked ? interleaved(waiting, process.orders) : waiting;
      process.wasBlocked = false;
      let ran = 0;
      while (ran < order.length && process.blockedUntilMs <= this.#nowMs) order[ran++]?.run();
      if (ran === order.length) return;
      process.backlog.unshift(...order.slice(ran));
    }
    if (process.blockedUntilMs < Number.POSITIVE_INFINITY && process.wake === undefined) {
      process.wake = this.at(process.blockedUntilMs, undefined, "wake", () => {
        process.wake = undefined;
        this.#runBacklog(process);
      });
    }
  }

  /** Runs `work` in `process` immediately, along with all callbacks that it queues. */
  runIn(process: Process, work: () => void): void {
    const outer = this.current;
    this.current = process;
    this.beforeStep(process);
    try {
      work();
      drainCallbacks();
    } catch (error) {
      process.onUncaught(error);
    }
    process.steps++;
    if (process.alive) this.afterStep(process);
    this.current = outer;
    const alarm = process.stepAlarm;
    if (alarm !== undefined && process.steps >= alarm.at) {
      process.stepAlarm = undefined;
      if (process.alive) alarm.run();
    }
  }

  /** Stops the process until `resume`. */
  pause(process: Process): void {
    process.blockedUntilMs = Number.POSITIVE_INFINITY;
    process.wasBlocked = true;
  }

  resume(process: Process): void {
    if (process.blockedUntilMs !== Number.POSITIVE_INFINITY) return;
    process.blockedUntilMs = Math.max(this.#nowMs, process.busyUntilMs);
    this.#runBacklog(process);
  }

  /** Blocks the process on disk I/O for `ms` milliseconds. */
  block(process: Process, ms: number): void {
    if (ms >= STANDSTILL_MIN_MS) process.wasBlocked = true;
    this.#busyUntil(process, this.#nowMs + ms);
  }

  /** Keeps the process computing for `ms` milliseconds, after the work that it has begun. */
  occupy(process: Process, ms: number): void {
    this.#busyUntil(process, Math.max(process.busyUntilMs, this.#nowMs) + ms);
  }

  #busyUntil(process: Process, untilMs: number): void {
    process.busyUntilMs = Math.max(process.busyUntilMs, untilMs);
    if (process.blockedUntilMs === Number.POSITIVE_INFINITY) return;
    process.blockedUntilMs = Math.max(process.blockedUntilMs, process.busyUntilMs);
  }

  /** Ends the process's wait for its disk. */
  unblock(process: Process): void {
    process.busyUntilMs = Math.min(process.busyUntilMs, this.#nowMs);
    if (process.blockedUntilMs <= this.#nowMs) return;
    // Do this for a paused process too: later events must not wait for a write that has already completed.
    if (process.wake !== undefined) process.wake.cancelled = true;
    process.wake = undefined;
    if (process.blockedUntilMs === Number.POSITIVE_INFINITY) return;
    process.blockedUntilMs = this.#nowMs;
    this.#runBacklog(process);
  }

  /** Terminates a process. None of its code runs afterwards. */
  end(process: Process, how: "exit" | "power"): void {
    if (!process.alive) return;
    process.alive = false;
    process.backlog.length = 0;
    for (const told of [...process.onEnd]) told(how);
    process.onEnd.clear();
  }
}

let world: World | undefined;

/** Returns the World of the current simulation. */
export function currentWorld(): World {
  if (world === undefined) throw new Error("no simulation is running");
  return world;
}

export function setCurrentWorld(next: World | undefined): void {
  world = next;
}

/** The process whose code is running. */
export function currentProcess(): Process {
  const process = currentWorld().current;
  if (process === undefined) throw new Error("not inside a simulated process");
  return process;
}
