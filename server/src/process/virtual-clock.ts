import { performance as processClock } from "node:perf_hooks";

// Replaces the globals in servers that run inside a program's tests: such tests may replace these with a fake
// clock, or with a browser's. See `scripts/bundle.mjs`.
export {
  clearImmediate,
  clearInterval,
  clearTimeout,
  setImmediate,
  setInterval,
  setTimeout,
} from "node:timers";

let aheadMs = 0;

/** The process's own clock, plus the time by which it was advanced. */
export const performance = { now: (): number => processClock.now() + aheadMs };

/** Advances the clock by `ms` milliseconds. */
export function advanceClock(ms: number): void {
  aheadMs += ms;
}
