import type { Footprint, Handle } from "./footprint.ts";
import { type Cancellable, currentProcess, currentWorld } from "./world.ts";

// Replaces Node's globals in server, SDK and workload code, so that they use the current simulated process's
// clock and random source.

/** Replaces `process.pid`, which would make each run of a seed differ. */
export const pid = 1;

/** Replace `process.env` and `process.argv`. A client's name comes from them, and affects message sizes. */
export const env = {};
export const argv = ["node", "quorate"];

/** A pending timer, with the part of Node's API that is used. */
export class Timer implements Handle {
  readonly #callback: object;
  readonly #footprint: Footprint | undefined = currentProcess().footprint;
  #scheduled: Cancellable | undefined;
  keepsAlive = true;
  /** Schedules the timeout relative to the current time. */
  start: (() => void) | undefined;

  constructor(callback: object) {
    this.#callback = callback;
  }

  get description(): string {
    return `timer ${this.#callback}`;
  }

  /** Replaces the pending event, which is undefined once the timer has fired or was cleared. */
  schedule(event: Cancellable | undefined): void {
    if (this.#scheduled !== undefined) this.#scheduled.cancelled = true;
    this.#scheduled = event;
    if (event === undefined) this.#footprint?.handles.delete(this);
    else this.#footprint?.handles.add(this);
  }

  refresh(): this {
    clearTimeout(this);
    this.start?.();
    return this;
  }

  ref(): this {
    this.keepsAlive = true;
    return this;
  }

  unref(): this {
    this.keepsAlive = false;
    return this;
  }

  [Symbol.dispose](): void {
    clearTimeout(this);
  }
}

export function setTimeout<Arguments extends unknown[]>(
  run: (...given: Arguments) => void,
  delayMs = 0,
  ...given: Arguments
): Timer {
  const process = currentProcess();
  const world = currentWorld();
  const timer = new Timer(run);
  let deadlineMs = 0;
  const arm = (): void => {
    const leftMs = (deadlineMs - process.monotonicMs(world.nowMs)) / process.clockRate;
    const event = world.after(leftMs, process, "timeout", () => {
      // The process's clock may have slowed down since the timer was set.
      if (process.monotonicMs(world.nowMs) < deadlineMs - 0.001) arm();
      else {
        timer.schedule(undefined);
        run(...given);
      }
    });
    timer.schedule(event);
  };
  // Node fires timers longer than about 24 days immediately. No timer in this project is that long.
  timer.start = () => {
    deadlineMs = process.monotonicMs(world.nowMs) + Math.max(1, delayMs);
    arm();
  };
  timer.start();
  return timer;
}

export function setInterval(run: () => void, intervalMs = 1): Timer {
  const process = currentProcess();
  const world = currentWorld();
  const timer = new Timer(run);
  const everyMs = Math.max(1, intervalMs);
  const arm = (): void => {
    const event = world.after(everyMs / process.clockRate, process, "interval", () => {
      arm();
      run();
    });
    timer.schedule(event);
  };
  arm();
  return timer;
}

export function clearTimeout(timer: Timer | undefined): void {
  timer?.schedule(undefined);
}

export const clearInterval = clearTimeout;

/** A simulated event loop never sleeps past an immediate, so references make no difference. */
const referencing = { ref: (): void => undefined, unref: (): void => undefined };

export function setImmediate<Arguments extends unknown[]>(
  run: (...given: Arguments) => void,
  ...given: Arguments
): Cancellable & typeof referencing {
  return Object.assign(
    inNextTurn(() => run(...given)),
    referencing,
  );
}

function inNextTurn(run: () => void): Cancellable {
  const process = currentProcess();
  const world = currentWorld();
  if (process.turnDelayMs === 0) return world.soon(process, "turn", run);
  process.nextTurnMs = Math.max(
    process.nextTurnMs,
    world.nowMs + process.random.exponential(process.turnDelayMs),
  );
  return world.at(process.nextTurnMs, process, "turn", run);
}

export function clearImmediate(immediate: Cancellable | undefined): void {
  if (immediate !== undefined) immediate.cancelled = true;
}

export const performance = {
  now(): number {
    return currentProcess().monotonicMs(currentWorld().nowMs);
  },
};

/** Replaces Date.now. */
export function dateNow(): number {
  return currentProcess().wallMs(currentWorld().nowMs);
}

/** Replaces Math.random. */
export function mathRandom(): number {
  return currentProcess().random.next();
}
