import { describe, expect, it } from "vitest";
import { FIRST_LEASE_ID_MAX, FIRST_LEASE_ID_MIN, LEASE_ID_MAX } from "../limits.ts";
import { del, put, TestMachine } from "../machine.test-support.ts";

const keysOf = (t: TestMachine, lease: number) => [...(t.machine.leaseInfo(lease)?.keys() ?? [])].sort();

describe("granting", () => {
  it("old-format lease grants get IDs above every ID used so far", () => {
    const t = new TestMachine();
    expect([t.lease(), t.session(), t.lease({ lease: 40 }), t.lease()]).toEqual([1, 2, 40, 41]);
    t.run({ kind: "revoke", lease: 41 });
    expect(t.lease()).toBe(42);
    expect(t.lease({ lease: 20 })).toBe(20);
    expect(t.lease()).toBe(43);
  });

  it("generated lease ids count up from the first random start, regardless of chosen ids", () => {
    const t = new TestMachine();
    const firstId = FIRST_LEASE_ID_MIN + 5;
    expect([t.lease({ lease: LEASE_ID_MAX }), t.lease()]).toEqual([LEASE_ID_MAX, LEASE_ID_MAX + 1]);
    expect(t.lease({ firstId })).toBe(firstId);
    t.run({ kind: "revoke", lease: firstId });
    t.lease({ lease: 40 });
    const later = [FIRST_LEASE_ID_MIN, FIRST_LEASE_ID_MAX].map((other) => t.lease({ firstId: other }));
    expect([...later, t.session()]).toEqual([firstId + 1, firstId + 2, firstId + 3]);
  });

  it("restoring another cluster's lease does not affect which lease IDs are generated next", () => {
    const t = new TestMachine();
    const firstId = FIRST_LEASE_ID_MIN;
    const restored = { remainingMs: 4_000, owner: "anna" };
    for (const lease of [FIRST_LEASE_ID_MAX, firstId + 1, firstId + 1]) t.lease({ lease, restored });
    expect(t.machine.leaseInfo(FIRST_LEASE_ID_MAX)).toMatchObject({ ttlMs: 10_000, ...restored });
    expect([t.lease({ firstId }), t.lease({ firstId })]).toEqual([firstId, firstId + 2]);
    const taken = { kind: "grant", ttlMs: 10_000, lease: firstId, session: false, restored } as const;
    expect(t.run(taken)).toMatchObject({ code: "LEASE_EXISTS" });
  });

  it("a grant reports the granted lease", () => {
    const t = new TestMachine();
    t.lease({ ttlMs: 5_000, session: true });
    expect(t.applied.leasesGranted).toEqual([1]);
    expect(t.machine.leaseInfo(1)).toMatchObject({ id: 1, ttlMs: 5_000, isSession: true, keyCount: 0 });
    expect(t.machine.leasesAfter(0, Number.POSITIVE_INFINITY)).toHaveLength(1);
  });

  it("rejects a grant with a used or out-of-range id, a chosen session id, or a zero TTL", () => {
    const t = new TestMachine();
    const grant = { kind: "grant", ttlMs: 1_000, lease: 0, session: false } as const;
    t.lease({ lease: 7 });
    expect(t.run({ ...grant, lease: 7 })).toMatchObject({ code: "LEASE_EXISTS" });
    expect(t.run({ ...grant, lease: -1 })).toMatchObject({ code: "INVALID_ARGUMENT" });
    expect(t.run({ ...grant, lease: LEASE_ID_MAX + 1 })).toMatchObject({ code: "INVALID_ARGUMENT" });
    expect(t.run({ ...grant, lease: 8, session: true })).toMatchObject({ code: "INVALID_ARGUMENT" });
    expect(t.run({ ...grant, ttlMs: 0 })).toMatchObject({ code: "INVALID_ARGUMENT" });
    expect(t.applied.leasesGranted).toEqual([]);
  });
});

describe("the number of leases and sessions", () => {
  const grant = { kind: "grant", ttlMs: 1_000, lease: 0, session: false } as const;

  it("the number of leases is limited, and ending one frees a slot", () => {
    const t = new TestMachine({ countMax: 3 });
    const first = t.lease();
    t.session();
    const last = t.lease();
    for (const session of [false, true]) {
      const { hash } = t.machine;
      expect(t.run({ ...grant, session })).toMatchObject({ code: "LEASES_EXCEEDED" });
      expect(t.machine.hash).toBe(hash);
    }
    expect(t.run({ ...grant, lease: last })).toMatchObject({ code: "LEASE_EXISTS" });
    t.run({ kind: "revoke", lease: first });
    expect(t.run({ ...grant, session: true })).toMatchObject({ kind: "grant", lease: last + 1 });
    expect(t.run(grant)).toMatchObject({ code: "LEASES_EXCEEDED" });
    t.run({ kind: "expire", term: 1, leases: [last, last + 1], asOfIndex: t.machine.appliedIndex });
    expect([t.run(grant), t.run(grant)]).toMatchObject([{ kind: "grant" }, { kind: "grant" }]);
  });

  it("the lease count limit still applies after a restart", () => {
    const t = new TestMachine({ countMax: 2 });
    t.lease();
    t.session();
    t.flush();
    t.restart();
    expect(t.run(grant)).toMatchObject({ code: "LEASES_EXCEEDED" });
  });
});

describe("keys on leases", () => {
  it("a key follows the lease of its last put, and is detached by a delete or a put without a lease", () => {
    const t = new TestMachine();
    const [one, two] = [t.lease(), t.lease()];
    t.run(put("/a", "", { lease: one }));
    t.run(put("/b", "", { lease: one }));
    t.run(put("/a", "", { lease: two }));
    expect([keysOf(t, one), keysOf(t, two)]).toEqual([["/b"], ["/a"]]);
    t.run(put("/a"));
    t.run(del("/b"));
    expect([keysOf(t, one), keysOf(t, two)]).toEqual([[], []]);
    t.run({ kind: "revoke", lease: two });
    expect(t.range("/a").count).toBe(1);
  });

  it("a put on a missing lease is rejected", () => {
    const t = new TestMachine();
    expect(t.run(put("/a", "", { lease: 3 }))).toMatchObject({ code: "LEASE_NOT_FOUND" });
    expect(t.run({ kind: "revoke", lease: 3 })).toMatchObject({ code: "LEASE_NOT_FOUND" });
    expect(t.machine.revision).toBe(0);
  });
});

describe("the end of a lease", () => {
  it("ending a lease deletes its keys at one revision, in key order", () => {
    const t = new TestMachine();
    const lease = t.lease();
    for (const key of ["/c", "/a", "/b"]) t.run(put(key, "", { lease }));
    t.run(put("/keep"));
    expect(t.run({ kind: "revoke", lease })).toEqual({ kind: "done", revision: 5 });
    expect(t.applied.changes.map(({ key, revision }) => [key, revision])).toEqual([
      ["/a", 5],
      ["/b", 5],
      ["/c", 5],
    ]);
    expect(t.applied.leasesEnded).toEqual([lease]);
    expect(t.machine.leaseInfo(lease)).toBeUndefined();
    expect(t.machine.keyCount).toBe(1);
  });

  it("ending a lease without keys does not raise the revision", () => {
    const t = new TestMachine();
    t.run(put("/a"));
    const lease = t.lease();
    expect(t.run({ kind: "revoke", lease })).toEqual({ kind: "done", revision: 1 });
  });

  it("an expiry ends all listed leases that exist, at one revision", () => {
    const t = new TestMachine();
    const [one, two] = [t.lease(), t.session()];
    t.run(put("/a", "", { lease: two }));
    t.run(put("/b", "", { lease: one }));
    expect(t.run({ kind: "expire", term: 1, leases: [two, 99, one, one], asOfIndex: 1_000 })).toEqual({
      kind: "done",
      revision: 3,
    });
    expect(t.applied.leasesEnded).toEqual([two, one]);
    expect(t.machine.keyCount).toBe(0);
    expect(t.machine.leaseCount).toBe(0);
  });

  it("an expiry has no effect outside the term in which it was proposed", () => {
    const t = new TestMachine();
    const lease = t.lease();
    const hash = t.machine.hash;
    t.term = 2;
    expect(t.run({ kind: "expire", term: 1, leases: [lease], asOfIndex: 1_000 })).toMatchObject({
      kind: "done",
    });
    expect(t.applied.leasesEnded).toEqual([]);
    expect(t.machine.leaseInfo(lease)).toBeDefined();
    expect(t.machine.hash).toBe(hash);
    t.run({ kind: "expire", term: 2, leases: [lease], asOfIndex: 1_000 });
    expect(t.machine.leaseInfo(lease)).toBeUndefined();
  });
});

describe("a pending expiry", () => {
  it("a pending expiry does not end a newer lease with the same id", () => {
    const t = new TestMachine();
    t.run({ kind: "grant", ttlMs: 1_000, lease: 77, session: false });
    const asOfIndex = t.machine.appliedIndex;
    t.run({ kind: "revoke", lease: 77 });
    t.run({ kind: "grant", ttlMs: 1_000, lease: 77, session: false });
    t.run({ kind: "expire", term: 1, leases: [77], asOfIndex });
    expect(t.machine.leaseInfo(77)).toBeDefined();
    t.run({ kind: "expire", term: 1, leases: [77], asOfIndex: t.machine.appliedIndex });
    expect(t.machine.leaseInfo(77)).toBeUndefined();
  });
});

describe("checkpoints", () => {
  const checkpoint = (t: TestMachine, id: number, remainingMs: number, options = {}) =>
    t.run({
      kind: "checkpoint",
      term: 1,
      leases: [{ id, remainingMs }],
      asOfIndex: t.machine.appliedIndex,
      ...options,
    });
  const remaining = (t: TestMachine, id: number) => t.machine.leaseInfo(id)?.remainingMs;

  it("a checkpoint stores a lease's remaining time in the state until it is cleared", () => {
    const t = new TestMachine();
    const lease = t.lease({ ttlMs: 5_000 });
    const whole = t.machine.hash;
    checkpoint(t, lease, 3_000);
    expect(remaining(t, lease)).toBe(3_000);
    expect(t.machine.hash).not.toBe(whole);
    t.flush();
    t.restart();
    expect(remaining(t, lease)).toBe(3_000);
    checkpoint(t, lease, 0);
    expect(remaining(t, lease)).toBe(0);
    expect(t.machine.hash).toBe(whole);
    checkpoint(t, lease, 5_000);
    expect(t.machine.hash).toBe(whole);
  });

  it("a checkpoint has no effect in another term, or on a newer lease with the same id", () => {
    const t = new TestMachine();
    const lease = t.lease({ ttlMs: 5_000 });
    checkpoint(t, lease, 3_000, { term: 2 });
    checkpoint(t, lease, 3_000, { asOfIndex: 0 });
    checkpoint(t, lease + 1, 3_000);
    expect(remaining(t, lease)).toBe(0);
  });
});

it("leases are listed in ID order from any starting ID, regardless of grant order", () => {
  const t = new TestMachine();
  for (const lease of [2 ** 52, 7, 40, 9]) t.run({ kind: "grant", ttlMs: 1_000, lease, session: false });
  t.run({ kind: "revoke", lease: 9 });
  const after = (id: number, max: number) => t.machine.leasesAfter(id, max).map(({ id }) => id);
  expect(after(0, 9)).toEqual([7, 40, 2 ** 52]);
  expect([after(7, 1), after(39, 9), after(2 ** 52, 9)]).toEqual([[40], [40, 2 ** 52], []]);
  t.flush();
  t.restart();
  expect(after(0, 9)).toEqual([7, 40, 2 ** 52]);
});

it("a lease's keys are listed in order from any starting key", () => {
  const t = new TestMachine();
  const lease = t.lease();
  for (const key of ["/b", "/a/b", "/a", "/c"]) t.run(put(key, "", { lease }));
  t.run(put("/b"));
  const from = (key?: string) => [...(t.machine.leaseInfo(lease)?.keys(key) ?? [])];
  expect([from(), from("/a\0"), from("/d")]).toEqual([["/a", "/a/b", "/c"], ["/a/b", "/c"], []]);
});
