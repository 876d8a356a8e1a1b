import { expect } from "vitest";

/**
 * Returns how many cases a test tries: `sample` in CI, and `full` if a nightly file has imported the
 * test's file.
 */
export function volume(sample: number, full: number): number {
  return expect.getState().testPath?.endsWith(".nightly.test.ts") ? full : sample;
}
