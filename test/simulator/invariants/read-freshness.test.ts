import { describe, expect, it } from "vitest";
import { HandMadeRun, violationOf } from "./hand-made-run.test-support.ts";

/** Creates a run with two committed entries. Node 3 has not applied the second. */
function run(): HandMadeRun {
  const made = new HandMadeRun();
  made.put("/a", "1");
  made.put("/a", "2");
  made.nodes[2].appliedIndex = 1;
  return made;
}

describe("a linearizable read", () => {
  it("a read index must cover everything committed on any node when the read began", () => {
    const made = run();
    made.observer.readBegan(2, 7, made.trueMs);
    expect(violationOf(() => made.observer.readConfirmed(1, 2, 7, 2, made.trueMs))).toBeUndefined();
    made.put("/a", "3");
    expect(violationOf(() => made.observer.readConfirmed(1, 2, 7, 2, made.trueMs))).toBeUndefined();
    expect(violationOf(() => made.observer.readConfirmed(1, 2, 7, 1, made.trueMs))).toBe("READ");
  });

  it("reads with different contexts or from different nodes are tracked separately", () => {
    const made = run();
    made.observer.readBegan(2, 7, made.trueMs);
    made.put("/a", "3");
    made.observer.readBegan(3, 7, made.trueMs);
    made.observer.readBegan(2, 8, made.trueMs);
    expect(violationOf(() => made.observer.readConfirmed(1, 2, 7, 2, made.trueMs))).toBeUndefined();
    expect(violationOf(() => made.observer.readConfirmed(1, 2, 8, 2, made.trueMs))).toBe("READ");
    const other = run();
    other.observer.readBegan(3, 7, other.trueMs);
    expect(violationOf(() => other.observer.readConfirmed(1, 3, 7, 1, other.trueMs))).toBe("READ");
  });

  it("a node may serve a read only after applying everything committed when it began", () => {
    const made = run();
    const [first, , third] = made.nodes;
    const { committedIndex } = made.observer;
    expect(committedIndex).toBe(2);
    expect(violationOf(() => made.observer.readServed(first, committedIndex, made.trueMs))).toBeUndefined();
    expect(violationOf(() => made.observer.readServed(third, committedIndex, made.trueMs))).toBe("READ");
  });
});
