import { describe, expect, it } from "vitest";
import { command, HandMadeRun, violationOf } from "./hand-made-run.test-support.ts";

/** Heals the run now, and ends it `ms` later. */
function endAfter(run: HandMadeRun, ms: number): () => unknown {
  const healedMs = run.trueMs;
  return () =>
    run.observer.finish({ healed: run.nodes, healedMs, settledMs: healedMs, trueMs: healedMs + ms });
}

describe("LEASE for abandoned leases", () => {
  function orphan(how: "killed" | "closed" | "let go" | "never told"): HandMadeRun {
    const run = new HandMadeRun();
    const lease = run.grant(true);
    if (how === "never told") return run;
    run.client({ kind: "leaseGranted", lease, ttlMs: 2_000, sentMs: 1 });
    run.client({ kind: "sessionState", session: lease, state: "connected" });
    if (how === "killed") run.client({ kind: "killed" });
    else if (how === "closed") run.client({ kind: "sessionState", session: lease, state: "closed" });
    else run.client({ kind: "leaseLetGo", lease });
    return run;
  }

  it.each(["killed", "closed", "let go", "never told"] as const)(
    "reports an abandoned lease that does not expire (%s)",
    (how) => {
      const run = orphan(how);
      // The bound is twice the 2,000 ms TTL on a clock that is 10% slow, plus 5,000 ms.
      expect(run.observer.ownerlessLeases(run.trueMs, run.trueMs + 9_000)).toHaveLength(1);
      expect(violationOf(() => run.observer.ownerlessLeases(run.trueMs, run.trueMs + 9_500))).toBe("LEASE");
      expect(violationOf(endAfter(orphan(how), 9_500))).toBe("LEASE");
    },
  );

  it("does not count renewed or ended leases as abandoned", () => {
    const run = new HandMadeRun();
    const kept = run.grant();
    run.client({ kind: "leaseGranted", lease: kept, ttlMs: 2_000, sentMs: 1 });
    const over = run.grant();
    run.run(command({ kind: "revoke", lease: over }));
    expect(run.observer.ownerlessLeases(run.trueMs, run.trueMs + 100_000)).toEqual([]);
  });
});

describe("LEASE for client notifications", () => {
  function expired(): { run: HandMadeRun; lease: number } {
    const run = new HandMadeRun();
    const lease = run.grant();
    run.client({ kind: "leaseGranted", lease, ttlMs: 2_000, sentMs: 1 });
    run.trueMs += 2_000;
    run.run(command({ kind: "expire", term: 1, leases: [lease], asOfIndex: 9 }));
    return { run, lease };
  }

  it("reports a running client that is never notified of its lease's expiry", () => {
    expect(violationOf(endAfter(expired().run, 3_000))).toBeUndefined();
    expect(violationOf(endAfter(expired().run, 3_500))).toBe("LEASE");
    const told = expired();
    told.run.client({ kind: "leaseLost", lease: told.lease });
    expect(violationOf(endAfter(told.run, 3_500))).toBeUndefined();
    const { run } = expired();
    run.client({ kind: "killed" });
    expect(violationOf(endAfter(run, 3_500))).toBeUndefined();
  });

  it("reports a late expiry notification unless the client was paused", () => {
    const late = (afterMs: number, resumes: boolean) => () => {
      const { run, lease } = expired();
      run.trueMs += afterMs;
      if (resumes) run.client({ kind: "resumed" });
      run.client({ kind: "leaseLost", lease });
    };
    // With 10% drift in opposite directions, two clocks differ by about 404 ms over 2,000 ms.
    expect(violationOf(late(400, false))).toBeUndefined();
    expect(violationOf(late(420, false))).toBe("LEASE");
    expect(violationOf(late(420, true))).toBeUndefined();
  });

  it("reports a keepalive response that calls a live lease expired, or exceeds its TTL", () => {
    const keepalive = (afterMs: number, ttlMs: number) => () => {
      const run = new HandMadeRun();
      const lease = run.grant();
      const sentMs = run.trueMs;
      run.trueMs += afterMs;
      run.client({ kind: "keepaliveAnswered", lease, sentMs, ttlMs, leases: 1 });
    };
    expect(violationOf(keepalive(1_700, 0))).toBe("LEASE");
    // The lease is overdue, but it may still survive while its expiry is uncommitted.
    expect(violationOf(keepalive(2_000, 0))).toBe("LEASE");
    const { run, lease } = expired();
    const told = { kind: "keepaliveAnswered", lease, sentMs: run.trueMs, ttlMs: 0, leases: 1 } as const;
    expect(violationOf(() => run.client(told))).toBeUndefined();
    expect(violationOf(keepalive(100, 2_000))).toBeUndefined();
    expect(violationOf(keepalive(100, 2_001))).toBe("LEASE");
  });
});

describe("MUTEX for client notifications", () => {
  function lost(): HandMadeRun {
    const run = new HandMadeRun();
    run.client({ kind: "lockWaiting", attempt: 1, path: "/lock" });
    const token = run.put("/lock", "", { sequential: true });
    run.client({ kind: "lockGranted", attempt: 1, path: "/lock", token });
    run.delete(`/lock/${String(token).padStart(16, "0")}`);
    return run;
  }

  it("reports a running client that is never notified of losing its lock", () => {
    expect(violationOf(endAfter(lost(), 5_000))).toBeUndefined();
    expect(violationOf(endAfter(lost(), 6_500))).toBe("MUTEX");
    for (const kind of ["lockLost", "lockReleased"] as const) {
      const run = lost();
      run.client({ kind, attempt: 1, path: "/lock" });
      expect(violationOf(endAfter(run, 6_500))).toBeUndefined();
    }
    const run = lost();
    run.client({ kind: "killed" });
    expect(violationOf(endAfter(run, 6_500))).toBeUndefined();
  });
});
