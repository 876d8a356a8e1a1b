import { describe, expect, it } from "vitest";
import { HandMadeRun, violationOf } from "./hand-made-run.test-support.ts";

const path = "/d/orders/1";
/** Milliseconds just past the checker's grace period. */
const LATER_MS = 6_001;

function registered(): HandMadeRun {
  const run = new HandMadeRun();
  run.put(path, "1:80");
  run.client({ kind: "instanceRegistered", path });
  return run;
}

function endAfter({ observer, nodes, trueMs }: HandMadeRun, ms: number): () => unknown {
  return () => observer.finish({ healed: nodes, healedMs: trueMs, settledMs: trueMs, trueMs: trueMs + ms });
}

describe("DISCOVERY", () => {
  it("accepts a registered instance that exists, and a deregistered one that is gone", () => {
    expect(violationOf(endAfter(registered(), LATER_MS))).toBeUndefined();
    const run = registered();
    run.client({ kind: "instanceLeaves", path });
    run.delete(path);
    run.client({ kind: "instanceLeft", path, deleted: true });
    expect(violationOf(endAfter(run, LATER_MS))).toBeUndefined();
  });

  it("reports a live instance that is not re-registered within the grace period", () => {
    const run = registered();
    run.delete(path);
    expect(violationOf(endAfter(run, LATER_MS - 1))).toBeUndefined();
    expect(violationOf(endAfter(run, LATER_MS))).toBe("DISCOVERY");
  });

  it("counts instances that re-register", () => {
    const run = registered();
    run.delete(path);
    run.put(path, "1:80");
    expect(run.observer.summary.instancesRestored).toBe(1);
    expect(violationOf(endAfter(run, LATER_MS))).toBeUndefined();
  });

  it("reports a deregistered or dead instance that remains past the grace period", () => {
    for (const end of [{ kind: "instanceLeft", path, deleted: false }, { kind: "killed" }] as const) {
      const run = registered();
      run.client(end);
      expect(violationOf(endAfter(run, LATER_MS - 1))).toBeUndefined();
      expect(violationOf(endAfter(run, LATER_MS))).toBe("DISCOVERY");
    }
  });

  it("reports a subscriber that sees the wrong set of instances", () => {
    const run = registered();
    run.client({ kind: "instancesFound", paths: [] });
    expect(violationOf(endAfter(run, 2_000))).toBeUndefined();
    expect(violationOf(endAfter(run, 2_001))).toBe("DISCOVERY");
    const seeing = registered();
    seeing.client({ kind: "instancesFound", paths: [path] });
    expect(violationOf(endAfter(seeing, 2_001))).toBeUndefined();
  });

  it("reports a registration or deregistration that is acknowledged but not applied", () => {
    const run = new HandMadeRun();
    expect(violationOf(() => run.client({ kind: "instanceRegistered", path }))).toBe("DISCOVERY");
    const left = { kind: "instanceLeft", path, deleted: true } as const;
    expect(violationOf(() => registered().client(left))).toBe("DISCOVERY");
  });
});
