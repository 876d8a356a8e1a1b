import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { isInQueue } from "#common/recipes/lock-queues";
import { del, put, TestMachine, txn } from "./machine.test-support.ts";

function queue() {
  const t = new TestMachine();
  const entered = (command: ReturnType<typeof put>): number => {
    const result = t.run(command);
    if (result.kind !== "put") throw new Error(JSON.stringify(result));
    return result.revision;
  };
  const lease = (id: number): number => {
    t.run({ kind: "grant", ttlMs: 1_000, lease: id, session: false });
    return id;
  };
  return {
    t,
    native: (key: string) => entered(put(key, "", { sequential: true, lease: t.session() })),
    etcd: (key: string, id: number) => entered(put(`${key}/${id.toString(16)}`, "", { lease: lease(id) })),
    /** Returns the fencing tokens that are currently valid for `key`. */
    owners: (key: string) =>
      Array.from({ length: t.machine.revision }, (_, at) => at + 1).filter(
        (token) => t.run(del("/nothing"), { key, token, owner: "firstContender" }).kind !== "error",
      ),
    /** Tries to enter the lock queue as a native client that ignores etcd clients' entries. */
    unaware: (key: string) =>
      t.run(txn([], [put(key, "", { sequential: true, lease: t.session(), unlessEtcdQueued: true })])),
  };
}

describe("lock queues shared by native and etcd clients", () => {
  it("native and etcd lock entries gain ownership in arrival order, regardless of their names", () => {
    const { t, native, etcd, owners } = queue();
    const tokens = [etcd("/l", 0xff00), native("/l"), etcd("/l", 0xa00), etcd("/l", 0x900)];
    const keys = ["/l/ff00", `/l/${String(tokens[1]).padStart(16, "0")}`, "/l/a00", "/l/900"];
    for (const [at, key] of keys.entries()) {
      expect(owners("/l")).toEqual([tokens[at]]);
      t.flush();
      t.restart();
      expect(owners("/l")).toEqual([tokens[at]]);
      t.run(del(key));
    }
    expect(owners("/l")).toEqual([]);
  });

  it("a lock queue excludes data keys, nested locks and, below level 14, entries that changed their lease", () => {
    const { t, native, etcd, owners } = queue();
    t.run(put("/l/abc"));
    const inner = etcd("/l/inner", 0xb00);
    etcd("/l", 0xc00);
    t.run(put("/l/d00", "", { lease: 0xc00 }));
    t.run(put("/l/c00", "detached"));
    const token = native("/l");
    expect([owners("/l"), owners("/l/inner")]).toEqual([[token], [inner]]);
  });

  it("rejects a lock entry that would overtake an etcd client until that client leaves", () => {
    const { t, etcd, unaware } = queue();
    etcd("/l", 0xa00);
    for (const key of ["/l", "/l/read", "/l/write"]) {
      expect(unaware(key)).toMatchObject({
        code: "INVALID_ARGUMENT",
        message: expect.stringContaining("upgrade the client"),
      });
    }
    expect([unaware("/l/other").kind, unaware("/m").kind]).toEqual(["txn", "txn"]);
    t.run({ kind: "revoke", lease: 0xa00 });
    expect(unaware("/l").kind).toBe("txn");
  });
});

describe("from feature level 14", () => {
  it("fences and reads treat an etcd lock entry as queued until it is deleted, even if its lease changes", async () => {
    const leases = [0, 0xa, 0xb, "-5"] as const;
    const step = fc.record({
      action: fc.constantFrom("put", "put", "put", "delete", "revoke", "native", "restart"),
      name: fc.constantFrom("a", "b", "-5", "data"),
      lease: fc.constantFrom(...leases),
    });
    const property = fc.property(fc.array(step, { minLength: 30 }), (steps) => {
      const { t, native } = queue();
      t.reachLevel(14);
      const entered = new Set<number | undefined>();
      const past = new Map<number, string[]>();
      const entries = (revision = 0) =>
        t
          .range("/l/", { end: "/l0", revision })
          .entries.flatMap(({ entry }) => entry ?? [])
          .sort((a, b) => a.createRevision - b.createRevision);
      for (const { action, name, lease } of steps) {
        const key = `/l/${name}`;
        if (lease !== 0) t.run({ kind: "grant", ttlMs: 1_000, lease, session: false, allowsAnyId: true });
        if (action === "put") t.run(put(key, "", { lease }));
        if (action === "put" && name === BigInt(lease).toString(16))
          entered.add(t.range(key).entries[0]?.entry?.createRevision);
        if (action === "delete") t.run(del(key));
        if (action === "revoke") t.run({ kind: "revoke", lease });
        if (action === "native") entered.add(native("/l"));
        t.flush();
        if (action === "restart") t.restart();
        const expected = entries().flatMap((entry) => (entered.has(entry.createRevision) ? entry.key : []));
        const isHolder = ({ createRevision: token }) =>
          t.machine.checkFence({ key: "/l", token, owner: "firstContender" }) === undefined;
        expect(
          entries()
            .filter(isHolder)
            .map((entry) => entry.key),
        ).toEqual(expected.slice(0, 1));
        if (t.machine.revision > 0) past.set(t.machine.revision, expected);
      }
      for (const [revision, expected] of past) {
        const queued = entries(revision).filter((entry) => isInQueue("/l", { ...entry, path: entry.key }));
        expect(queued.map(({ key }) => key)).toEqual(expected);
      }
      t.run(del("/l", { subtree: true }));
      expect(t.range("\0", { end: "" }).entries).toEqual([]);
    });
    await fc.assert(property, { numRuns: 60, seed: 1 });
  });
});
