import { afterEach, beforeEach, vi } from "vitest";

/** The virtual milliseconds that pass in one iteration of the event loop, at most. */
const STEP_MS = 2;

/**
 * Runs the tests of a file in virtual time that advances only while the event loop turns. A pause of the
 * process counts as one step, so a client's short timeout cannot expire ahead of an in-process node's
 * response. Call it before `fakeCluster`, so that the clients are closed in virtual time too.
 */
export function steadyClock(): void {
  beforeEach(() => {
    vi.useFakeTimers({
      toFake: ["setTimeout", "clearTimeout", "setInterval", "clearInterval", "performance", "Date"],
      shouldAdvanceTime: true,
      advanceTimeDelta: STEP_MS,
    });
  });
  afterEach(() => {
    vi.useRealTimers();
  });
}
