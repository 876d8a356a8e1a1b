import { describe, expect, it } from "vitest";
import type { NodePromise } from "../observation.ts";
import { HandMadeRun, violationOf } from "./hand-made-run.test-support.ts";

/** Creates a run in which node 1 led term 1 and entries 1 and 2 are on all disks. */
function ledRun(): HandMadeRun {
  const run = new HandMadeRun();
  run.put("/a", "1");
  run.put("/a", "2");
  return run;
}

function promised(run: HandMadeRun, nodeId: number, promise: NodePromise) {
  return violationOf(() => run.observer.promised(nodeId, promise, run.trueMs));
}

describe("durability required before sending a message", () => {
  it("a vote must be durable before it is sent", () => {
    expect(promised(ledRun(), 2, { kind: "vote", term: 1, candidate: 1 })).toBeUndefined();
    expect(promised(ledRun(), 2, { kind: "vote", term: 1, candidate: 3 })).toBe("ES");
    expect(promised(ledRun(), 2, { kind: "vote", term: 2, candidate: 1 })).toBe("ES");
  });

  it("a candidate's or leader's own vote must be durable before it sends messages", () => {
    expect(promised(ledRun(), 1, { kind: "ownVote", term: 1 })).toBeUndefined();
    expect(promised(ledRun(), 1, { kind: "ownVote", term: 2 })).toBe("ES");
    expect(promised(ledRun(), 2, { kind: "ownVote", term: 1 })).toBe("ES");
    // The node has since moved to a later term, which the message does not depend on.
    const run = ledRun();
    run.persist(run.nodes[0], { term: 2, vote: 2 });
    expect(promised(run, 1, { kind: "ownVote", term: 1 })).toBeUndefined();
  });

  it("the exact entry must be durable before it is acknowledged", () => {
    const append = { kind: "append", term: 1 } as const;
    expect(promised(ledRun(), 2, { ...append, index: 2, entryTerm: 1 })).toBeUndefined();
    expect(promised(ledRun(), 2, { ...append, index: 3, entryTerm: 1 })).toBe("DUR");
    expect(promised(ledRun(), 2, { ...append, index: 3, entryTerm: undefined })).toBe("DUR");
    // The disk still has another leader's entry at that index.
    const run = ledRun();
    run.append(run.nodes[1], run.entry(3, 1, "old"));
    run.persist(run.nodes[1], { term: 2, vote: 1 });
    expect(promised(run, 2, { kind: "append", term: 2, index: 3, entryTerm: 2 })).toBe("DUR");
  });

  it("a node whose disk was destroyed must not send votes or acknowledgements", () => {
    const run = ledRun();
    run.observer.lost(2, 0);
    expect(promised(run, 2, { kind: "vote", term: 9, candidate: 1 })).toBe("DUR");
    const other = ledRun();
    other.observer.lost(2, 0);
    other.persist(other.nodes[1], { term: 9, vote: 1 }, ...other.history);
    expect(promised(other, 2, { kind: "append", term: 9, index: 1, entryTerm: 1 })).toBe("DUR");
  });
});
