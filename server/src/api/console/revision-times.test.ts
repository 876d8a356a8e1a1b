import { expect, it } from "vitest";
import { RevisionTimes } from "./revision-times.js";

it("tells when a revision was made, if it looked by then", () => {
  const times = new RevisionTimes();
  times.note(10, 1_000);
  times.note(10, 2_000);
  times.note(15, 3_000);
  expect([9, 10, 11, 15, 16].map((revision) => times.timeOf(revision))).toEqual([
    ...[undefined, undefined, 3_000, 3_000, undefined],
  ]);
  times.note(4, 4_000);
  times.note(5, 5_000);
  expect([4, 5, 15].map((revision) => times.timeOf(revision))).toEqual([undefined, 5_000, undefined]);
});

it("remembers long ago in a bounded space, and what was just now to the second", () => {
  const times = new RevisionTimes();
  for (let second = 0; second <= 100_000; second += 1) times.note(second * 2, second * 1_000);
  expect(times.timeOf(199_999)).toBe(100_000_000);
  const early = times.timeOf(20_001) ?? 0;
  expect(early).toBeGreaterThanOrEqual(10_001_000);
  expect(early).toBeLessThan(100_000_000);
});
