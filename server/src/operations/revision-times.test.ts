import { revisionAtTime, timeOfRevision } from "@quorate/common/timeline";
import { expect, it } from "vitest";
import { operationBounds } from "./bounds.js";
import { RevisionTimes } from "./revision-times.js";

it("maps revisions to the times at which the node reached them, except revisions that predate its first sample", () => {
  const times = new RevisionTimes();
  const timesOf = (...revisions: number[]) => revisions.map((each) => timeOfRevision(times.marks, each));
  times.record(10, 1_000);
  times.record(10, 2_000);
  times.record(15, 3_000);
  expect(timesOf(9, 10, 11, 15, 16)).toEqual([undefined, undefined, 3_000, 3_000, undefined]);
  expect([500, 2_999, 3_000].map((ms) => revisionAtTime(times.marks, ms))).toEqual([
    { revision: 0, isExact: false },
    { revision: 10, isExact: true },
    { revision: 15, isExact: true },
  ]);
  times.record(4, 4_000);
  times.record(5, 5_000);
  expect(timesOf(4, 5, 15)).toEqual([undefined, 5_000, undefined]);
});

it("a node reports no timestamps for revisions that it applied while catching up after an outage", () => {
  const times = new RevisionTimes();
  times.record(1, 1_000);
  times.record(9, 60_000);
  times.record(10, 61_000);
  expect([5, 10].map((revision) => timeOfRevision(times.marks, revision))).toEqual([undefined, 61_000]);
  expect(revisionAtTime(times.marks, 30_000)).toEqual({ revision: 1, isExact: false });
});

it("keeps a day of revision times in bounded space, accurate to 1% of their age", () => {
  const times = new RevisionTimes();
  for (let second = 0; second <= 86_400; second += 1) times.record(second, second * 1_000);
  expect(times.marks.length).toBeLessThanOrEqual(operationBounds.timelineMarksMax);
  for (const age of [1, 600, 3_600, 80_000]) {
    const second = 86_400 - age;
    const errorMs = (timeOfRevision(times.marks, second) ?? 0) - second * 1_000;
    expect(errorMs).toBeGreaterThanOrEqual(0);
    expect(errorMs).toBeLessThanOrEqual(age * 10);
  }
});
