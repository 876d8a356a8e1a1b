import { describe, expect, it } from "vitest";
import { sequentialKey } from "../../../server/src/state-machine/index.ts";
import { HandMadeRun, violationOf } from "./hand-made-run.test-support.ts";
import { contenderValue } from "./queue-entries.ts";

/** Milliseconds just past the checker's grace period. */
const LATER_MS = 6_001;

function queued(): { run: HandMadeRun; key: string } {
  const run = new HandMadeRun();
  const attempt = { kind: "lockWaiting", path: "/lock" } as const;
  run.client({ ...attempt, attempt: 1 });
  run.client({ ...attempt, attempt: 2 });
  const first = run.put("/lock", contenderValue(1), { sequential: true });
  run.client({ kind: "lockGranted", attempt: 1, path: "/lock", token: first });
  const token = run.put("/lock", contenderValue(2), { sequential: true });
  return { run, key: sequentialKey("/lock", token) };
}

function endAfter({ observer, nodes, trueMs }: HandMadeRun, ms: number): () => unknown {
  return () => observer.finish({ healed: nodes, healedMs: trueMs, settledMs: trueMs, trueMs: trueMs + ms });
}

describe("MUTEX for waiters", () => {
  it("reports a waiter that keeps waiting past the grace period after its entry is deleted", () => {
    const { run, key } = queued();
    run.delete(key);
    expect(violationOf(endAfter(run, LATER_MS - 1))).toBeUndefined();
    expect(violationOf(endAfter(run, LATER_MS))).toBe("MUTEX");
    expect(violationOf(endAfter(queued().run, LATER_MS))).toBeUndefined();
  });

  it("accepts a deleted entry if its waiter was notified or is unreachable", () => {
    const told = queued();
    told.run.delete(told.key);
    told.run.client({ kind: "lockFailed", attempt: 2, path: "/lock", code: "FENCED" });
    expect(told.run.observer.summary.lockWaitsFenced).toBe(1);
    expect(violationOf(endAfter(told.run, LATER_MS))).toBeUndefined();
    const gone = queued();
    gone.run.delete(gone.key);
    gone.run.client({ kind: "killed" });
    expect(violationOf(endAfter(gone.run, LATER_MS))).toBeUndefined();
  });

  it("reports an entry left by a cancelled waiter, unless another client overwrote it", () => {
    const gaveUp = { kind: "lockFailed", attempt: 2, path: "/lock", code: "DEADLINE_EXCEEDED" } as const;
    const { run } = queued();
    run.client(gaveUp);
    expect(violationOf(endAfter(run, LATER_MS - 1))).toBeUndefined();
    expect(violationOf(endAfter(run, LATER_MS))).toBe("MUTEX");
    const other = queued();
    other.run.client(gaveUp);
    other.run.put(other.key, "", { lease: other.run.grant(true) });
    expect(violationOf(endAfter(other.run, LATER_MS))).toBeUndefined();
  });

  it("reports a client that stays in the queue after being notified of losing the lock", () => {
    const { run } = queued();
    run.client({ kind: "lockLost", attempt: 1, path: "/lock" });
    expect(violationOf(endAfter(run, LATER_MS - 1))).toBeUndefined();
    expect(violationOf(endAfter(run, LATER_MS))).toBe("MUTEX");
  });

  it("reports a waiter stuck at the head of the queue, ignoring keys that are not queue entries", () => {
    const run = new HandMadeRun();
    run.client({ kind: "lockWaiting", attempt: 1, path: "/lock" });
    run.put("/lock/-/x", "");
    run.put(sequentialKey("/lock", 1), "");
    run.put("/lock", contenderValue(1), { sequential: true });
    expect(violationOf(endAfter(run, LATER_MS - 1))).toBeUndefined();
    expect(violationOf(endAfter(run, LATER_MS))).toBe("MUTEX");
  });
});
