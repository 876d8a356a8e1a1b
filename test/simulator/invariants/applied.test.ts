import { describe, expect, it } from "vitest";
import {
  type Applied,
  type Change,
  type Result,
  sequentialKey,
} from "../../../server/src/state-machine/index.ts";
import { command, del, HandMadeRun, onSession, put, violationOf } from "./hand-made-run.test-support.ts";

/** Replaces the first result of an outcome. */
const withResult =
  (result: Result) =>
  (outcome: Applied): Applied => ({ ...outcome, results: [result, ...outcome.results.slice(1)] });

const refused = (code: "FENCED" | "SESSION_EXPIRED" | "SEQUENCE_FORGOTTEN"): Result => ({
  kind: "error",
  code,
  message: "",
  revision: 0,
});

describe("a legal run", () => {
  it("a legal run with sessions, leases, locks, fences and retries violates no invariant", () => {
    const run = new HandMadeRun();
    const session = run.grant(true);
    run.client({ kind: "sessionState", session, state: "connected" });
    run.run(onSession(session, 1, put("/s", "1")));
    run.run(onSession(session, 1, put("/s", "1")), onSession(session, 2, put("/s", "2")));
    run.client({ kind: "lockWaiting", attempt: 1, path: "/lock" });
    const token = run.put("/lock", "", { sequential: true, lease: session });
    run.client({ kind: "lockGranted", attempt: 1, path: "/lock", token });
    run.run(
      command(put("/f", "1"), { key: "/lock", token, owner: "firstQueued" }),
      command(put("/f", "2"), { key: "/lock", token: 1, owner: "firstQueued" }),
    );
    run.trueMs += 1_000;
    run.client({ kind: "keepaliveAnswered", lease: session, sentMs: run.trueMs, ttlMs: 2_000, leases: 1 });
    run.trueMs += 2_000;
    run.client({ kind: "sessionState", session, state: "suspended" });
    run.run(command({ kind: "expire", term: 1, leases: [session], asOfIndex: 9 }));
    run.client({ kind: "sessionState", session, state: "expired" });
    run.run(onSession(session, 3, put("/s", "3")));
    expect(run.finish()).toBeUndefined();
    expect(run.observer.summary).toMatchObject({
      mutationsRepeated: 1,
      leasesExpired: 1,
      fencedAccepted: 1,
      fencedRefused: 1,
      locksGranted: 1,
      sessionsExpired: 1,
    });
  });
});

describe("EO", () => {
  it("reports a session's mutation that takes effect twice", () => {
    const run = new HandMadeRun();
    const session = run.grant(true);
    run.run(onSession(session, 1, put("/s", "1")));
    // Simulates lost session results: the command is applied as if it had no session.
    const again = onSession(session, 1, put("/s", "1"));
    const entry = run.entry(3, 1);
    const [node] = run.nodes;
    run.persist(node, undefined, entry);
    const outcome = node.machine.apply(3, 1, [command(put("/s", "1"))]);
    const apply = () =>
      run.observer.applied(node, entry, [again], outcome, undefined, node.machine, run.trueMs);
    expect(violationOf(apply)).toBe("EO");
  });

  it("reports a retried mutation that returns a different result", () => {
    const run = new HandMadeRun();
    const session = run.grant(true);
    const again = onSession(session, 1, put("/s", "1"));
    run.run(again);
    run.put("/other", "1");
    expect(violationOf(() => run.runFalsified([again], withResult(refused("FENCED"))))).toBe("EO");
  });

  it("allows a session's stored result to be discarded only once its client no longer waits for it", () => {
    const run = new HandMadeRun();
    const session = run.grant(true);
    const first = onSession(session, 1, put("/s", "1"));
    run.run(first, onSession(session, 2, put("/s", "2")));
    expect(violationOf(() => run.runFalsified([first], withResult(refused("SEQUENCE_FORGOTTEN"))))).toBe(
      "EO",
    );
    const other = new HandMadeRun();
    const another = other.grant(true);
    const forgotten = onSession(another, 1, put("/s", "1"));
    other.run(forgotten, { ...onSession(another, 2, put("/s", "2")), lowestPending: 2 });
    expect(other.run(forgotten).results[0]).toMatchObject({ code: "SEQUENCE_FORGOTTEN" });
    const fresh = new HandMadeRun();
    const unheard = onSession(fresh.grant(true), 1, del("/nothing"));
    expect(violationOf(() => fresh.runFalsified([unheard], withResult(refused("SEQUENCE_FORGOTTEN"))))).toBe(
      "EO",
    );
  });

  it("reports a live session treated as expired, and an ended session that accepts a mutation", () => {
    const run = new HandMadeRun();
    const session = run.grant(true);
    const mutation = onSession(session, 1, del("/nothing"));
    expect(violationOf(() => run.runFalsified([mutation], withResult(refused("SESSION_EXPIRED"))))).toBe(
      "EO",
    );
    const other = new HandMadeRun();
    const result: Result = { kind: "delete", revision: 0, deleted: 0, previous: [] };
    expect(violationOf(() => other.runFalsified([mutation], withResult(result)))).toBe("EO");
  });
});

describe("HASH", () => {
  it("reports two different state hashes at the same index", () => {
    const run = new HandMadeRun();
    run.put("/a", "1");
    run.observer.statePersisted(2, 1, run.trueMs);
    run.observer.died(2);
    run.nodes[1].boot = 2;
    expect(violationOf(() => run.observer.booted(run.nodes[1], "another", run.trueMs))).toBe("HASH");
  });

  it("reports an entry whose outcome differs between nodes", () => {
    const run = new HandMadeRun();
    const falsify = (outcome: Applied): Applied => ({ ...outcome, leasesGranted: [7] });
    expect(violationOf(() => run.runFalsified([command(put("/a", "1"))], falsify))).toBe("HASH");
  });
});

describe("LIN for applied commands", () => {
  it("reports a rejected command that changes the state", () => {
    const run = new HandMadeRun();
    expect(
      violationOf(() => run.runFalsified([command(put("/a", "1"))], withResult(refused("FENCED")))),
    ).toBe("LIN");
  });

  it("reports a change that does not follow from the key's previous version", () => {
    const forget = ({ entry, ...change }: Change): Change =>
      entry === undefined ? { ...change, entry } : { ...change, entry: { ...entry, version: 1 } };
    const run = new HandMadeRun();
    run.put("/a", "1");
    const falsify = (outcome: Applied): Applied => ({ ...outcome, changes: outcome.changes.map(forget) });
    expect(violationOf(() => run.runFalsified([command(put("/a", "2"))], falsify))).toBe("LIN");
  });
});

describe("FENCE", () => {
  it("reports a fence that accepts a stale token", () => {
    const run = new HandMadeRun();
    const token = run.put("/lock", "", { sequential: true });
    run.delete(`/lock/${String(token).padStart(16, "0")}`);
    const stale = command(put("/f", "1"), { key: "/lock", token, owner: "firstQueued" });
    const [node] = run.nodes;
    run.persist(node, undefined, run.entry(3, 1));
    const outcome = node.machine.apply(3, 1, [command(put("/f", "1"))]);
    const apply = () =>
      run.observer.applied(node, run.entry(3, 1), [stale], outcome, undefined, node.machine, run.trueMs);
    expect(violationOf(apply)).toBe("FENCE");
  });

  it("reports a fence that rejects the current owner", () => {
    const run = new HandMadeRun();
    const token = run.put("/lock", "", { sequential: true });
    const fenced = command(del("/nothing"), { key: "/lock", token, owner: "firstQueued" });
    expect(violationOf(() => run.runFalsified([fenced], withResult(refused("FENCED"))))).toBe("FENCE");
  });
});

describe("MUTEX", () => {
  function waitingRun(): { run: HandMadeRun; first: number; second: number } {
    const run = new HandMadeRun();
    run.client({ kind: "lockWaiting", attempt: 1, path: "/lock" });
    run.client({ kind: "lockWaiting", attempt: 2, path: "/lock" });
    const first = run.put("/lock", "", { sequential: true });
    return { run, first, second: run.put("/lock", "", { sequential: true }) };
  }
  const granted = { kind: "lockGranted", path: "/lock" } as const;

  it("accepts a lock grant only for the first waiter in the queue", () => {
    const { run, first, second } = waitingRun();
    run.client({ ...granted, attempt: 1, token: first });
    expect(violationOf(() => run.client({ ...granted, attempt: 2, token: second }))).toBe("MUTEX");
    const other = waitingRun();
    other.run.delete(`/lock/${String(other.first).padStart(16, "0")}`);
    expect(
      violationOf(() => other.run.client({ ...granted, attempt: 2, token: other.second })),
    ).toBeUndefined();
  });

  it("reports a token that is granted twice", () => {
    const { run, first } = waitingRun();
    run.client({ ...granted, attempt: 1, token: first });
    expect(violationOf(() => run.client({ ...granted, attempt: 2, token: first }))).toBe("MUTEX");
  });

  it("reports a granted token that predates the lock request", () => {
    const { run, first } = waitingRun();
    run.trueMs += 10;
    run.client({ kind: "lockWaiting", attempt: 3, path: "/lock" });
    expect(violationOf(() => run.client({ ...granted, attempt: 3, token: first }))).toBe("MUTEX");
  });

  it("a manually written queue entry does not change the lock's owner", () => {
    const { run, first, second } = waitingRun();
    run.client({ ...granted, attempt: 1, token: first });
    const byHand = run.put(sequentialKey("/lock", 0), "");
    expect(violationOf(() => run.client({ ...granted, attempt: 3, token: byHand }))).toBe("MUTEX");
    const other = waitingRun();
    other.run.put(sequentialKey("/lock", 0), "");
    other.run.delete(sequentialKey("/lock", 0));
    other.run.client({ ...granted, attempt: 1, token: other.first });
    other.run.delete(sequentialKey("/lock", other.first));
    other.run.put(sequentialKey("/lock", other.first), "");
    other.run.delete(sequentialKey("/lock", other.first));
    other.run.client({ ...granted, attempt: 2, token: other.second });
    expect(second).toBe(other.second);
  });

  it("reports an election value published with the token of a former leader", () => {
    const { run, first } = waitingRun();
    const proclaimed = { kind: "proclaimed", path: "/lock", attempt: 1, token: first } as const;
    run.client({ ...proclaimed, sentMs: run.trueMs });
    run.delete(sequentialKey("/lock", first));
    run.client({ ...proclaimed, sentMs: run.trueMs });
    expect(violationOf(() => run.client({ ...proclaimed, sentMs: run.trueMs + 1 }))).toBe("MUTEX");
  });
});

describe("LEASE", () => {
  const expiry = (lease: number, term = 1, asOfIndex = 9) =>
    command({ kind: "expire", term, leases: [lease], asOfIndex });

  it("reports a lease that expires less than a TTL after its grant or an acknowledged keepalive", () => {
    const run = new HandMadeRun();
    const lease = run.grant();
    run.trueMs += 1_700;
    expect(violationOf(() => run.run(expiry(lease)))).toBe("LEASE");
    const other = new HandMadeRun();
    const renewed = other.grant();
    other.trueMs += 1_000;
    other.client({
      kind: "keepaliveAnswered",
      lease: renewed,
      sentMs: other.trueMs,
      ttlMs: 2_000,
      leases: 1,
    });
    other.trueMs += 1_700;
    expect(violationOf(() => other.run(expiry(renewed)))).toBe("LEASE");
  });

  const renewal = (lease: number) =>
    command({ kind: "checkpoint", term: 1, leases: [{ id: lease, remainingMs: 0 }], asOfIndex: 9 });

  it("accepts a lease expiry if the preceding renewal committed only after its keepalive request timed out", () => {
    const run = new HandMadeRun();
    const lease = run.grant();
    run.commitMs = 2_500;
    run.run(renewal(lease));
    run.commitMs = 0;
    run.run(expiry(lease));
    expect(run.observer.summary).toMatchObject({ leasesRenewedInLog: 0, leasesExpired: 1 });
  });

  it("accepts a lease expiry if the preceding renewal reached a disk only after its keepalive timed out", () => {
    const run = new HandMadeRun();
    const lease = run.grant();
    run.persistMs = 4_500;
    run.run(renewal(lease));
    run.persistMs = 0;
    run.run(expiry(lease));
    expect(run.observer.summary).toMatchObject({ leasesRenewedInLog: 0, leasesExpired: 1 });
  });

  it("reports a lease that expires right after a renewal entry, even before the renewal is acknowledged", () => {
    const run = new HandMadeRun();
    const lease = run.grant();
    run.trueMs += 2_100;
    run.run(renewal(lease));
    expect(run.observer.summary).toMatchObject({ leasesRenewedInLog: 1, leasesRenewedOverdue: 1 });
    run.trueMs += 1_700;
    expect(violationOf(() => run.run(expiry(lease)))).toBe("LEASE");
    const other = new HandMadeRun();
    const early = other.grant();
    other.trueMs += 1_000;
    other.run(renewal(early));
    other.trueMs += 2_000;
    other.run(expiry(early));
    expect(other.observer.summary).toMatchObject({ leasesRenewedInLog: 1, leasesRenewedOverdue: 0 });
  });

  it("reports a new leader that does not give a lease its full TTL", () => {
    const run = new HandMadeRun();
    const lease = run.grant();
    run.trueMs += 1_900;
    run.elect(run.nodes[0], 2);
    run.trueMs += 100;
    expect(violationOf(() => run.run(expiry(lease, 2)))).toBe("LEASE");
  });

  it("reports a lease ended by an expiry command from another term", () => {
    const run = new HandMadeRun();
    const lease = run.grant();
    run.trueMs += 5_000;
    const falsify = (outcome: Applied): Applied => ({ ...outcome, leasesEnded: [lease] });
    expect(violationOf(() => run.runFalsified([expiry(lease, 7)], falsify))).toBe("LEASE");
  });

  it("reports an expired lease when a keepalive sent before the expiry later succeeds", () => {
    const run = new HandMadeRun();
    const lease = run.grant();
    const sentMs = run.trueMs + 1_500;
    run.trueMs += 2_000;
    run.run(expiry(lease));
    expect(
      violationOf(() => run.client({ kind: "keepaliveAnswered", lease, sentMs, ttlMs: 2_000, leases: 1 })),
    ).toBe("LEASE");
  });

  it("reports a successful keepalive that was sent after the lease ended", () => {
    const run = new HandMadeRun();
    const lease = run.grant();
    run.run(command({ kind: "revoke", lease }));
    run.client({ kind: "leaseRevoked", lease });
    const sentMs = run.trueMs + 1;
    expect(
      violationOf(() => run.client({ kind: "keepaliveAnswered", lease, sentMs, ttlMs: 2_000, leases: 1 })),
    ).toBe("LEASE");
  });

  it("reports a lease that survives its revocation", () => {
    const run = new HandMadeRun();
    const lease = run.grant();
    expect(violationOf(() => run.client({ kind: "leaseRevoked", lease }))).toBe("LEASE");
  });

  it("reports a key that outlives its lease, or is attached to an ended lease", () => {
    const run = new HandMadeRun();
    const lease = run.grant();
    run.put("/k", "1", { lease });
    const keep = (outcome: Applied): Applied => ({
      ...outcome,
      results: [{ kind: "done", revision: 1 }],
      changes: [],
    });
    expect(violationOf(() => run.runFalsified([command({ kind: "revoke", lease })], keep))).toBe("LEASE");
    const other = new HandMadeRun();
    const attach = (outcome: Applied): Applied => ({
      ...outcome,
      changes: outcome.changes.map(({ entry, ...change }) =>
        entry === undefined ? { ...change, entry } : { ...change, entry: { ...entry, lease: 5 } },
      ),
    });
    expect(violationOf(() => other.runFalsified([command(put("/k", "1"))], attach))).toBe("LEASE");
  });
});

describe("SESSION", () => {
  it("reports an expired session that becomes active again", () => {
    const run = new HandMadeRun();
    for (const state of ["connected", "suspended", "resumed", "expired"] as const) {
      run.client({ kind: "sessionState", session: 1, state });
    }
    expect(violationOf(() => run.client({ kind: "sessionState", session: 1, state: "connected" }))).toBe(
      "SESSION",
    );
  });

  it.each([
    ["suspended"],
    ["connected", "connected"],
    ["connected", "resumed"],
    ["connected", "suspended", "connected"],
    ["connected", "closed", "expired"],
  ] as const)("reports the invalid session state sequence %s, %s, %s", (...states) => {
    const run = new HandMadeRun();
    expect(
      violationOf(() => {
        for (const state of states) run.client({ kind: "sessionState", session: 1, state });
      }),
    ).toBe("SESSION");
  });
});
