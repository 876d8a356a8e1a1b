import { expect, it } from "vitest";
import { revisionAtTime, timelineOf } from "./revision-times.ts";

function historyOf(revision, time, compactedRevision = 0) {
  const isRetained = (each) => each >= Math.max(1, compactedRevision) && each <= revision;
  return { revision, compactedRevision, timeOf: (each) => (isRetained(each) ? time(each) : undefined) };
}

it("lists each revision of a short history, and samples a long one", () => {
  expect(timelineOf(historyOf(0, () => 1))).toEqual([]);
  expect(timelineOf(historyOf(2, (revision) => revision * 1e9))).toEqual([
    { revision: 1, timeMs: 1e9, afterGap: false },
    { revision: 2, timeMs: 2e9, afterGap: false },
  ]);
  const marks = timelineOf(historyOf(1e7, (revision) => 1e9 + revision, 500));
  expect(marks.length).toBeLessThan(350);
  expect(marks.filter((mark) => mark.afterGap)).toMatchObject([{ revision: 500 }]);
});

it("marks a sample that follows a long pause", () => {
  const marks = timelineOf(historyOf(10_000, (revision) => (revision < 5_000 ? 1e9 : 2e9) + revision));
  expect(marks.filter((mark) => mark.afterGap)).toEqual([marks.find((mark) => mark.revision >= 5_000)]);
});

it("finds the last revision written by a time", () => {
  const history = historyOf(100_000, (revision) => 10 * revision);
  const found = [5, 10, 123_459, 2e6].map((timeMs) => revisionAtTime(history, timeMs));
  expect(found).toEqual([0, 1, 12_345, 100_000].map((revision) => ({ revision, isExact: true })));
});

it("finds later revisions although a clock was a year ahead for a while", () => {
  const isAhead = (revision) => revision > 20_000 && revision <= 80_000;
  const history = historyOf(100_000, (revision) => 10 * revision + (isAhead(revision) ? 3e10 : 0));
  const found = [100_000, 800_010, 900_000].map((timeMs) => revisionAtTime(history, timeMs).revision);
  expect(found).toEqual([10_000, 80_001, 90_000]);
});

it("does not guess for a time before the upgrade or the compaction", () => {
  const upgraded = historyOf(100, (revision) => (revision > 50 ? revision : undefined));
  expect(revisionAtTime(upgraded, 20)).toEqual({ revision: 0, isExact: false });
  expect(
    revisionAtTime(
      historyOf(100, (revision) => revision, 50),
      20,
    ),
  ).toEqual({ revision: 0, isExact: false });
});
