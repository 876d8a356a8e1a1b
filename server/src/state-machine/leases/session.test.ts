import { describe, expect, it } from "vitest";
import { SESSION_RESULTS_MAX } from "../limits.ts";
import { put, TestMachine, txn } from "../machine.test-support.ts";
import { StateMachine } from "../state-machine.ts";
import { Session } from "./session.ts";

describe("exactly-once", () => {
  it("a retry returns the original result and applies nothing", () => {
    const t = new TestMachine();
    const session = t.session();
    const first = t.on(session, 1, put("/a", "1"));
    t.run(put("/a", "other"));
    const hash = t.machine.hash;
    expect(t.on(session, 1, put("/a", "1"))).toBe(first);
    expect(t.applied.changes).toEqual([]);
    expect(t.text("/a")).toBe("other");
    expect(t.machine.hash).toBe(hash);
  });

  it("a session retains errors too, so that a retry of a failed mutation also fails", () => {
    const t = new TestMachine();
    const session = t.session();
    const doomed = put("/a", "", { lease: 2 });
    expect(t.on(session, 1, doomed)).toMatchObject({ code: "LEASE_NOT_FOUND" });
    expect(t.lease()).toBe(2);
    expect(t.on(session, 1, doomed)).toMatchObject({ code: "LEASE_NOT_FOUND" });
    expect(t.on(session, 2, doomed)).toMatchObject({ kind: "put" });
  });

  it("retained session results are part of the state hash", () => {
    const t = new TestMachine();
    const session = t.session();
    t.on(session, 1, txn([], [put("/a", "1")]));
    t.flush();
    const image = t.disk.image();
    const [lease] = image.leases;
    if (lease?.session === undefined) throw new Error("the session was not written");
    const results = lease.session.results.map(
      ([sequence, result]) => [sequence, { ...result, succeeded: false }] as const,
    );
    const leases = [{ ...lease, session: { ...lease.session, results } }];
    expect(() => StateMachine.restore({ ...image, leases }, t.disk)).toThrow("has hash");
    expect(StateMachine.restore(t.disk.image(), t.disk).hash).toBe(t.machine.hash);
  });

  it("a session retains the read results of a transaction", () => {
    const t = new TestMachine();
    const session = t.session();
    const body = txn([], [put("/a", "1")]);
    const first = t.on(session, 1, body);
    expect(t.on(session, 1, body)).toBe(first);
  });

  it("bounds the bytes of the results that all sessions keep together", () => {
    const t = new TestMachine({ resultBytesMax: 3_000 });
    const [first, second] = [t.session(), t.session()];
    const large = put("/a", "x".repeat(1_000), { returnPrevious: true });
    t.run(large);
    t.on(first, 1, large);
    t.on(first, 2, large);
    t.on(second, 1, large);
    const full = { code: "SESSION_FULL", message: expect.stringContaining("the cluster has reached") };
    for (const session of [first, second]) {
      const { revision } = t.machine;
      expect(t.on(session, 5, large)).toMatchObject(full);
      expect(t.machine.revision).toBe(revision);
      // Retained results are still returned.
      expect(t.on(session, 1, large)).toMatchObject({ kind: "put" });
    }
    t.flush();
    t.restart();
    expect(t.on(second, 5, large)).toMatchObject(full);
    // An acknowledgement in one session frees space for all, and the earlier rejection was not retained.
    expect(t.on(first, 3, large, 3)).toMatchObject({ kind: "put" });
    expect(t.on(second, 5, large)).toMatchObject({ kind: "put" });
    expect(t.on(second, 6, large)).toMatchObject(full);
    // Ending a session also frees space, and a session can always end itself.
    expect(t.on(first, 9, { kind: "revoke", lease: second }, 3)).toMatchObject(full);
    expect(t.on(second, 9, { kind: "revoke", lease: second })).toMatchObject({ kind: "done" });
    expect(t.on(first, 10, large)).toMatchObject({ kind: "put" });
  });

  it("a session accepts sequence numbers in any order", () => {
    const t = new TestMachine();
    const session = t.session();
    t.on(session, 9, put("/a", "9"));
    t.on(session, 4, put("/a", "4"));
    expect(t.text("/a")).toBe("4");
  });

  it("forgets results below the lowest pending sequence, and refuses those sequences from then on", () => {
    const t = new TestMachine();
    const session = t.session();
    t.on(session, 1, put("/a", "1"));
    t.on(session, 2, put("/a", "2"));
    t.on(session, 3, put("/a", "3"), 2);
    expect(t.on(session, 1, put("/a", "1"))).toMatchObject({ code: "SEQUENCE_FORGOTTEN" });
    expect(t.on(session, 2, put("/a", "2"))).toMatchObject({ kind: "put", revision: 2 });
    expect(t.text("/a")).toBe("3");
  });

  it("limits the bytes of a session's retained results once the limit is replicated", () => {
    const t = new TestMachine();
    const session = t.session();
    const large = put("/a", "x".repeat(1_000), { returnPrevious: true });
    for (let sequence = 1; sequence <= 20; sequence += 1) t.on(session, sequence, large);
    t.run({ kind: "limits", spaceBytesMax: 0, sessionResultBytesMax: 10_000 });
    expect(t.on(session, 21, large)).toMatchObject({
      code: "SESSION_FULL",
      message: expect.stringContaining("10000 bytes of results"),
    });
    // The rejection is not retained. Existing results stay readable, and acknowledging frees space, also
    // after a restore.
    expect(t.on(session, 20, large)).toMatchObject({ kind: "put" });
    t.flush();
    t.restart();
    expect(t.on(session, 21, large)).toMatchObject({ code: "SESSION_FULL" });
    expect(t.on(session, 21, large, 15)).toMatchObject({ kind: "put" });
  });

  it("never lowers the lowest pending sequence", () => {
    const t = new TestMachine();
    const session = t.session();
    t.on(session, 5, put("/a", "5"), 5);
    t.on(session, 6, put("/a", "6"), 1);
    expect(t.on(session, 4, put("/a", "4"), 1)).toMatchObject({ code: "SEQUENCE_FORGOTTEN" });
  });

  it("a mutation cannot acknowledge its own result", () => {
    const t = new TestMachine();
    const session = t.session();
    const first = t.on(session, 1, put("/a", "1"), 100);
    expect(t.on(session, 1, put("/a", "1"), 100)).toBe(first);
  });

  it("rejects a mutation whose session is unknown, has ended, or is a plain lease", () => {
    const t = new TestMachine();
    const session = t.session();
    const lease = t.lease();
    t.run({ kind: "revoke", lease: session });
    for (const id of [session, lease, 99]) {
      expect(t.on(id, 1, put("/a"))).toMatchObject({ code: "SESSION_EXPIRED" });
    }
    expect(t.machine.revision).toBe(0);
  });

  it("rejects a session sequence number below 1", () => {
    const t = new TestMachine();
    expect(t.on(t.session(), 0, put("/a"))).toMatchObject({ code: "INVALID_ARGUMENT" });
  });

  it("lets a session end itself", () => {
    const t = new TestMachine();
    const session = t.session();
    t.on(session, 1, put("/a", "", { lease: session }));
    expect(t.on(session, 2, { kind: "revoke", lease: session })).toMatchObject({ kind: "done", revision: 2 });
    expect(t.machine.leaseInfo(session)).toBeUndefined();
    expect(t.text("/a")).toBeUndefined();
    expect(t.on(session, 2, { kind: "revoke", lease: session })).toMatchObject({ code: "SESSION_EXPIRED" });
  });

  it("limits the number of a session's retained results", () => {
    const t = new TestMachine();
    const session = t.session();
    const body = put("/a", "", { lease: 99 });
    for (let sequence = 1; sequence <= SESSION_RESULTS_MAX; sequence += 1) t.on(session, sequence, body);
    expect(t.on(session, SESSION_RESULTS_MAX + 1, put("/a"))).toMatchObject({ code: "SESSION_FULL" });
    expect(t.on(session, 1, body)).toMatchObject({ code: "LEASE_NOT_FOUND" });
    expect(t.on(session, SESSION_RESULTS_MAX + 1, put("/a"), 2)).toMatchObject({ kind: "put" });
  });
});

describe("acknowledging results", () => {
  const done = { kind: "done", revision: 1 } as const;

  it("acknowledging takes at most one step per retained result, however large the sequence jump", () => {
    const session = new Session();
    for (const sequence of [3, 1, 2, 2 ** 50]) session.keep(sequence, done, { a: sequence, b: 0 });
    const forgotten: number[] = [];
    session.acknowledge(2 ** 50, ({ hashA }) => forgotten.push(hashA));
    expect(forgotten.sort()).toEqual([1, 2, 3]);
    expect([...session.results.keys()]).toEqual([2 ** 50]);
    expect(session.lowestPending).toBe(2 ** 50);
  });
});
