import { describe, expect, it } from "vitest";
import { barrierPath } from "../workload/rounds.ts";
import { command, HandMadeRun, put, violationOf } from "./hand-made-run.test-support.ts";

/** Adds `count` parties that wait at the barrier, and returns their keys. */
function waiting(run: HandMadeRun, count: number): string[] {
  return Array.from({ length: count }, () => {
    const revision = run.put(barrierPath, "", { sequential: true });
    return `${barrierPath}/${String(revision).padStart(16, "0")}`;
  });
}

function begin(run: HandMadeRun, round: string, keys: readonly string[]): () => unknown {
  const then = keys.map((key) => put(key, round)).filter((each) => each.kind === "put");
  return () => run.run(command({ kind: "txn", compares: [], then, otherwise: [] }));
}

describe("BARRIER", () => {
  it("accepts two parties that pass the barrier together and leave before the round is reported over", () => {
    const run = new HandMadeRun();
    const keys = waiting(run, 2);
    expect(violationOf(begin(run, "1", keys))).toBeUndefined();
    expect(violationOf(() => run.client({ kind: "roundEntered", round: 1 }))).toBeUndefined();
    for (const key of keys) run.delete(key);
    expect(violationOf(() => run.client({ kind: "roundLeft", round: 1 }))).toBeUndefined();
    expect(run.observer.summary.roundsEnded).toBe(1);
  });

  it("reports a barrier round with the wrong number of parties, or with one that was not waiting", () => {
    for (const count of [1, 3]) {
      const run = new HandMadeRun();
      expect(violationOf(begin(run, "1", waiting(run, count)))).toBe("BARRIER");
    }
    const run = new HandMadeRun();
    const [first = "", second = ""] = waiting(run, 2);
    run.delete(second);
    expect(violationOf(begin(run, "1", [first, second]))).toBe("BARRIER");
  });

  it("reports a party that passes the barrier alone, or is notified too early that all have left", () => {
    expect(violationOf(() => new HandMadeRun().client({ kind: "roundEntered", round: 1 }))).toBe("BARRIER");
    const run = new HandMadeRun();
    begin(run, "1", waiting(run, 2))();
    expect(violationOf(() => run.client({ kind: "roundLeft", round: 1 }))).toBe("BARRIER");
  });

  it("reports a barrier that stays closed although enough parties are waiting", () => {
    const end = (count: number, ms: number): unknown => {
      const run = new HandMadeRun();
      waiting(run, count);
      const { observer, nodes, trueMs } = run;
      return violationOf(() =>
        observer.finish({ healed: nodes, healedMs: trueMs, settledMs: trueMs, trueMs: trueMs + ms }),
      );
    };
    expect([end(1, 6_001), end(2, 6_000), end(2, 6_001)]).toEqual([undefined, undefined, "BARRIER"]);
  });
});

it("reports IDS when an ID is allocated twice", () => {
  const run = new HandMadeRun();
  expect(violationOf(() => run.client({ kind: "idTaken", allocator: 1, id: 1 }))).toBeUndefined();
  expect(violationOf(() => run.client({ kind: "idTaken", allocator: 1, id: 2 }))).toBeUndefined();
  expect(violationOf(() => run.client({ kind: "idTaken", allocator: 1, id: 1 }))).toBe("IDS");
});

it("reports IDS when one allocator's IDs decrease, but not for decreases across allocators", () => {
  const run = new HandMadeRun();
  run.client({ kind: "idTaken", allocator: 1, id: 6 });
  expect(violationOf(() => run.client({ kind: "idTaken", allocator: 2, id: 1 }))).toBeUndefined();
  expect(violationOf(() => run.client({ kind: "idTaken", allocator: 1, id: 2 }))).toBe("IDS");
});
