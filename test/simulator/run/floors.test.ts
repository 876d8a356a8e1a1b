import { describe, expect, it } from "vitest";
import { missedFloors } from "./floors.ts";
import { Summary } from "./summary.ts";

function summaryOf(paths: number, pathsUndecided: number): Summary {
  const summary = new Summary();
  summary.runs = 50;
  summary.membershipChanges = 100;
  summary.faults.set("kill", 1_000);
  const counts = { operationsOk: 2_500, elections: 100, snapshotsInstalled: 35, leasesExpired: 150 };
  for (const [name, count] of Object.entries({ ...counts, paths, pathsUndecided })) {
    summary.counts.set(name, count);
  }
  return summary;
}

describe("a run of many seeds", () => {
  it("fails, and reports the count, when linearizability is undecided for too many paths", () => {
    expect(missedFloors(summaryOf(1_000, 5))).toEqual([]);
    expect(missedFloors(summaryOf(1_000, 6))).toHaveLength(1);
    expect(summaryOf(1_000, 6).text()).toContain("undecided on 6 of 1,000 paths");
  });

  it("a batch of simulations fails when its activity is below the required minimums", () => {
    const summary = summaryOf(1_000, 0);
    summary.counts.set("elections", 99);
    expect(missedFloors(summary)).toHaveLength(1);
  });
});
