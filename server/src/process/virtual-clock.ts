import { performance as processClock } from "node:perf_hooks";

// Replacements for the time-related globals, used by servers embedded in an application's tests. Such tests
// may swap the real globals for a fake clock or a browser's. See `scripts/bundle.mjs`.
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
