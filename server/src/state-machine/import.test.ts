import { describe, expect, it } from "vitest";
import { authKey, authValue } from "./auth/auth-records.js";
import type { Import, ImportedChange, ImportedLease } from "./command.js";
import { del, put, range, TestMachine } from "./machine.test-support.js";

/** An id as etcd generates them. */
const LEASE = "7587883941288912646";

function imported(
  key: string,
  modRevision: number,
  fields: Partial<ImportedChange["entry"]> = {},
): ImportedChange {
  return {
    key,
    modRevision,
    entry: { value: key, createRevision: modRevision, version: 1, lease: 0, ...fields },
  };
}

const deleted = (key: string, modRevision: number): ImportedChange => ({
  key,
  modRevision,
  entry: undefined,
});

function batch(
  revision: number,
  changes: readonly ImportedChange[],
  leases: readonly ImportedLease[] = [],
): Import {
  return { kind: "import", revision, changes, leases };
}

const entryOf = (t: TestMachine, key: string) => t.range(key).entries[0]?.entry;

/** A store at revision 4 with some history, as after writes of internal keys. */
function used(): TestMachine {
  const t = new TestMachine();
  for (const command of [put("/own", "1"), put("/own", "2"), put("/gone"), del("/gone")]) t.run(command);
  return t;
}

describe("an import", () => {
  it("an import preserves revisions and versions, even out of order or below the store's revision", () => {
    const t = used();
    const changes = [imported("/a", 90, { createRevision: 3, version: 5 }), imported("/gone", 2)];
    expect(t.run(batch(90, changes))).toEqual({ kind: "done", revision: 91 });
    expect(entryOf(t, "/a")).toMatchObject({ createRevision: 3, modRevision: 90, version: 5 });
    expect(entryOf(t, "/gone")).toMatchObject({ createRevision: 2, modRevision: 2, version: 1 });
    t.run(put("/a", "later"));
    expect(entryOf(t, "/a")).toMatchObject({ createRevision: 3, modRevision: 92, version: 6 });
    expect(t.text("/a", 91)).toBe("/a");
  });

  it("an import compacts all earlier revisions, so that no read or watch misses its changes", () => {
    const t = used();
    t.run(batch(5, [imported("/a", 2), deleted("/own", 3)]));
    expect(t.applied).toMatchObject({ changes: [], hasImported: true });
    // A watch that had seen revision 4 continues at 5.
    for (const revision of [2, 4, 5]) {
      expect(t.machine.read(range("/a", { revision }))).toMatchObject({ code: "COMPACTED", revision: 6 });
    }
    expect(t.machine.historyBytes).toBe(0);
    t.run(put("/b"));
    expect(t.applied.hasImported).toBeUndefined();
    expect(t.machine.changeLog.from(6, 10).map(({ key }) => key)).toEqual(["/b"]);
  });

  it("an import invalidates cached lists", () => {
    const t = used();
    t.run(batch(5, [imported("/a", 2)]));
    expect(t.machine.isUnchangedSince(4, "/a", undefined)).toBe(false);
  });

  it("rejects a duplicate import batch that arrives after a later batch", () => {
    const t = new TestMachine();
    const first = batch(10, [imported("/a", 7)]);
    t.run(first);
    t.run(batch(12, [deleted("/a", 8)]));
    expect(t.run(first)).toMatchObject({ code: "COMPACTED", revision: 13 });
    expect(t.run(batch(13, [imported("/a", 7)]))).toMatchObject({ code: "COMPACTED" });
    expect(t.text("/a")).toBeUndefined();
  });

  it("an import batch can be repeated at a higher revision", () => {
    const t = new TestMachine();
    for (const revision of [10, 12]) expect(t.run(batch(revision, [imported("/a", 7)])).kind).toBe("done");
    expect(entryOf(t, "/a")).toMatchObject({ modRevision: 7, version: 1 });
  });

  it.each([
    ["lowers a mod revision", imported("/held", 7, { createRevision: 5 })],
    ["lowers a fencing token", imported("/held", 9, { createRevision: 4 })],
    ["deletes a newer version", deleted("/held", 7)],
    ["lies beyond the batch", imported("/b", 21)],
    ["was created after it was changed", imported("/b", 3, { createRevision: 4 })],
    ["has no version", imported("/b", 3, { version: 0 })],
    ["repeats a key", imported("/first", 4)],
    ["names a missing lease", imported("/b", 3, { lease: 99 })],
    ["writes a user", imported(authKey("user", "x"), 3)],
  ])("an import is rejected atomically, naming the key, if a change %s", (_, change) => {
    const t = new TestMachine();
    t.run(batch(10, [imported("/held", 8, { createRevision: 5 })]));
    const { hash } = t.machine;
    const result = t.run(
      batch(20, [imported("/first", 3), change], [{ id: 5, ttlMs: 5_000, remainingMs: 0 }]),
    );
    expect(result).toMatchObject({ kind: "error", message: expect.stringContaining(change.key) });
    expect(t.machine.hash).toBe(hash);
  });

  it("an import requires an administrator", () => {
    const t = new TestMachine().turnOn("root");
    const rules = [{ key: "", recursive: true, deny: false, rights: ["read", "write", "delete"] as const }];
    t.by("root", put(authKey("role", "rw"), authValue<"role">({ administrator: false, rules })));
    t.by("root", put(authKey("user", "ann"), authValue<"user">({ id: "ann", roles: ["rw"] })));
    const command = batch(100, [imported("/a", 2)]);
    expect(t.run(command)).toMatchObject({ code: "PERMISSION_DENIED" });
    expect(t.by("ann", command)).toMatchObject({ code: "PERMISSION_DENIED" });
    expect(t.by("root", command)).toMatchObject({ kind: "done" });
  });

  it("an import counts against quotas", () => {
    const t = new TestMachine();
    t.run({ kind: "quota", key: "/q", keysMax: 1, bytesMax: 0 });
    t.run(batch(5, [imported("/q/a", 2)]));
    expect(t.run(batch(7, [imported("/q/b", 3)]))).toMatchObject({ code: "QUOTA_EXCEEDED" });
  });

  it("importing an existing lease updates its TTL, keeps its keys, and cancels its pending expiry", () => {
    const t = new TestMachine();
    t.run(
      batch(5, [imported("/lock", 2, { lease: LEASE })], [{ id: LEASE, ttlMs: 3_600_000, remainingMs: 0 }]),
    );
    const asOfIndex = t.machine.appliedIndex;
    t.run(batch(7, [], [{ id: LEASE, ttlMs: 10_000, remainingMs: 7_000 }]));
    expect(t.applied.leasesGranted).toEqual([LEASE]);
    t.run({ kind: "expire", term: t.term, leases: [LEASE], asOfIndex });
    expect(t.machine.leaseInfo(LEASE)).toMatchObject({ ttlMs: 10_000, remainingMs: 7_000, keyCount: 1 });
    t.run({ kind: "revoke", lease: LEASE });
    expect(t.text("/lock")).toBeUndefined();
  });

  it("an import cannot replace a session or exceed the lease limit", () => {
    const t = new TestMachine({ countMax: 2 });
    const leases = (...ids: readonly ImportedLease["id"][]) =>
      ids.map((id) => ({ id, ttlMs: 5_000, remainingMs: 0 }));
    expect(t.run(batch(5, [], leases(t.session())))).toMatchObject({ code: "LEASE_EXISTS" });
    expect(t.run(batch(5, [], leases(70, 71)))).toMatchObject({ code: "LEASES_EXCEEDED" });
  });

  it.each([true, false])("imported state survives a restart (flushed between batches: %s)", (flushes) => {
    const t = used();
    const lease = { id: LEASE, ttlMs: 9_000, remainingMs: 4_000 } as const;
    for (const command of [
      batch(50, [imported("/a", 50), imported("/b", 3, { lease: LEASE }), imported("/c", 9)], [lease]),
      put("/between"),
      batch(
        60,
        [imported("/c", 12, { createRevision: 9, version: 2 }), deleted("/a", 51), imported("/d", 2)],
        [lease],
      ),
      put("/d", "later"),
    ]) {
      expect(t.run(command).kind).not.toBe("error");
      if (flushes) t.flush();
    }
    const { hash } = t.machine;
    t.flush();
    t.restart();
    expect(t.machine.hash).toBe(hash);
    expect([t.text("/d", 61), t.text("/d"), t.text("/a")]).toEqual(["/d", "later", undefined]);
    expect(t.machine.changeLog.from(61, 10).map(({ revision }) => revision)).toEqual([62]);
  });
});
