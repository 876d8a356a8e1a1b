import { describe, expect, test } from "vitest";
import type { CheckReport } from "../checks/report.ts";
import { Tally } from "../reports/tally.ts";
import { type Evidence, judge, type WorkloadEvidence } from "./judgement.ts";

const check: CheckReport = {
  verdict: "ok",
  explanation: "ok",
  model: "register",
  operations: 3,
  indeterminate: 0,
  partitions: 1,
  durationMs: 1,
};

function workload(changes: Partial<WorkloadEvidence> = {}): WorkloadEvidence {
  const tally = new Tally();
  for (const f of ["read", "write"]) for (let n = 0; n < 10; n++) tally.add(f, { type: "ok", value: n });
  return { name: "register", check, tally, functions: ["read", "write"], ...changes };
}

/** The counts of a lock workload in which every write was rejected. */
function refused(): Tally {
  const tally = new Tally();
  for (let n = 0; n < 20; n++) tally.add("read", { type: "ok", value: n });
  for (let n = 0; n < 10; n++) tally.add("write", { type: "ok", value: n, result: false });
  return tally;
}

function evidence(changes: Partial<Evidence>): Evidence {
  return {
    workloads: [workload()],
    convergence: { kind: "converged", appliedIndex: 9, stateHash: "a" },
    problems: [],
    faults: { kill: 1 },
    nemeses: ["kill"],
    expected: 100,
    ...changes,
  };
}

describe("a run", () => {
  test("a run is ok when its history is legal, its nodes agree and it had enough activity", () => {
    expect(judge(evidence({}))).toEqual({ verdict: "ok", reasons: [] });
  });

  test("a run is illegal when its history is, regardless of other problems", () => {
    const illegal = evidence({
      workloads: [workload(), workload({ check: { ...check, verdict: "illegal", explanation: "stale" } })],
      expected: 1_000,
    });
    expect(judge(illegal)).toMatchObject({
      verdict: "illegal",
      reasons: ["register: stale", expect.stringMatching(/vacuous/)],
    });
  });

  test("a mixed run is inconclusive if calls succeeded through only one API", () => {
    const byApi = { native: workload().tally, etcd: refused() };
    expect(judge(evidence({ workloads: [workload({ byApi })] }))).toEqual({
      verdict: "unknown",
      reasons: ["vacuous: no write of register succeeded through the etcd API"],
    });
  });

  test("a run is illegal when nodes have different states at the same index", () => {
    const hashes = { n1: "a", n2: "b" };
    expect(judge(evidence({ convergence: { kind: "diverged", appliedIndex: 9, hashes } })).verdict).toBe(
      "illegal",
    );
  });

  test.each<[string, Partial<Evidence>, RegExp]>([
    ["too few operations succeeded", { expected: 1_000 }, /20 operations succeeded, but at least 100/],
    [
      "a function never succeeded",
      { workloads: [workload({ functions: ["read", "cas"] })] },
      /no cas of register succeeded/,
    ],
    [
      "all writes were refused",
      { workloads: [workload({ tally: refused() })] },
      /no write of register succeeded/,
    ],
    ["a nemesis never struck", { nemeses: ["kill", "pause"] }, /no pause happened/],
    ["a server crashed", { problems: ["n1 exited unexpectedly with code 1"] }, /n1 exited/],
    ["the nodes did not settle", { convergence: { kind: "unsettled", reason: "n1" } }, /did not settle/],
    [
      "the check gave up",
      { workloads: [workload({ check: { ...check, verdict: "unknown", explanation: "too hard" } })] },
      /too hard/,
    ],
  ])("a run is inconclusive when %s", (_, changes, reason) => {
    const { verdict, reasons } = judge(evidence(changes));
    expect(verdict).toBe("unknown");
    expect(reasons.join()).toMatch(reason);
  });
});
