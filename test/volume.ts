import { expect } from "vitest";

/**
 * Returns the cases that a test tries, or their number: `sample` in CI, and `full` if a nightly file has
 * imported the test's file.
 */
export function volume<Cases>(sample: Cases, full: Cases): Cases {
  return expect.getState().testPath?.endsWith(".nightly.test.ts") ? full : sample;
}
