import { expect, it } from "vitest";
import { countedSince, mergeHistograms, quantileMs } from "./histogram.ts";

const boundsMs = [1, 2, 10];

it("interpolates a quantile within its bucket", () => {
  expect(quantileMs({ boundsMs, counts: [0, 0, 0, 0] }, 0.5)).toBeUndefined();
  expect(quantileMs({ boundsMs, counts: [10, 0, 0, 0] }, 0.5)).toBe(0.5);
  expect(quantileMs({ boundsMs, counts: [50, 0, 50, 0] }, 0.75)).toBe(6);
  // A quantile above all bounds is reported as the highest bound.
  expect(quantileMs({ boundsMs, counts: [1, 0, 0, 9] }, 0.99)).toBe(10);
});

it("subtracts an earlier histogram reading, unless the node has restarted", () => {
  const now = { boundsMs, counts: [5, 2, 0, 0] };
  expect(countedSince(now, { boundsMs, counts: [3, 2, 0, 0] }).counts).toEqual([2, 0, 0, 0]);
  expect(countedSince(now, { boundsMs, counts: [9, 0, 0, 0] }).counts).toEqual([5, 2, 0, 0]);
  expect(countedSince(now, undefined).counts).toEqual([5, 2, 0, 0]);
  expect(mergeHistograms([now, { boundsMs: [], counts: [] }, now]).counts).toEqual([10, 4, 0, 0]);
});
