import { performance as realClock } from "node:perf_hooks";
import { afterAll, beforeAll, vi } from "vitest";

/** The most virtual milliseconds that pass in one iteration of the event loop. */
const STEP_MAX_MS = 20;
/** The event loop counts as idle if it has worked for less than this between two steps, in milliseconds. */
const IDLE_MS = 0.2;

/**
 * Runs the tests of a file in virtual time, which advances with the iterations of the event loop: by one
 * millisecond while the loop has work, and by more the longer it is idle. Nodes in the same process then
 * respond before any timeout, however slow the machine is and however long the process is paused. Call it
 * once in a file, outside its tests.
 */
export function steadyClock(): void {
  let ticker: NodeJS.Timeout | undefined;
  beforeAll(() => {
    let stepMs = 1;
    let activeMs = 0;
    ticker = setInterval(() => {
      const isIdle = realClock.eventLoopUtilization().active - activeMs < IDLE_MS;
      stepMs = isIdle ? Math.min(stepMs + 1, STEP_MAX_MS) : 1;
      vi.advanceTimersByTime(stepMs);
      activeMs = realClock.eventLoopUtilization().active;
    }, 1);
    vi.useFakeTimers({
      toFake: ["setTimeout", "clearTimeout", "setInterval", "clearInterval", "Date", "performance"],
    });
  });
  afterAll(() => {
    vi.useRealTimers();
    clearInterval(ticker);
  });
}
