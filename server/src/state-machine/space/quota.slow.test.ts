import { describe, expect, it } from "vitest";
import type { TxnOperation } from "../command.ts";
import { StateHash } from "../hash.ts";
import { GROWTH_STOPPED_BYTES, QUOTAS_MAX, RESERVE } from "../limits.ts";
import { compare, del, put, range, seeded, TestMachine, txn } from "../machine.test-support.ts";
import { finish, type Steps } from "../steps.ts";
import { QuotaTable, type Usage } from "./quota.ts";

function* usageOf(usage: Usage): Steps<Usage> {
  yield;
  return usage;
}

function withQuota(key: string, keysMax: number, bytesMax = 0): TestMachine {
  const t = new TestMachine();
  expect(t.run({ kind: "quota", key, keysMax, bytesMax })).toMatchObject({ kind: "done" });
  return t;
}

const exceeded = { kind: "error", code: "QUOTA_EXCEEDED" };

describe("quotas of subtrees", () => {
  it("a key quota rejects the put that exceeds it, and names the path and limit", () => {
    const t = withQuota("/app", 2);
    t.run(put("/app/a"));
    t.run(put("/app/b/c"));
    const { revision, hash } = t.machine;
    expect(t.run(put("/app/d"))).toEqual({
      ...exceeded,
      message: "the quota of /app is 2 keys; it holds 2, and this would add 1",
      revision: 0,
    });
    expect([t.machine.revision, t.machine.hash]).toEqual([revision, hash]);
    expect(t.run(put("/apple"))).toMatchObject({ kind: "put" });
    expect(t.run(put("/app/a", "other"))).toMatchObject({ kind: "put" });
    t.run(del("/app/a"));
    expect(t.run(put("/app/d"))).toMatchObject({ kind: "put" });
  });

  it("a quota counts its root key, and the root quota counts every key", () => {
    const t = withQuota("/app", 1);
    t.run(put("/app"));
    expect(t.run(put("/app/a"))).toMatchObject(exceeded);
    const all = withQuota("", 1);
    all.run(put("/a"));
    expect(all.run(put("/b"))).toMatchObject({ message: expect.stringContaining("quota of / is 1 keys") });
  });

  it("a byte quota counts keys and values, and allows writes that reduce usage", () => {
    const t = withQuota("/a", 0, 10);
    expect(t.run(put("/a/b", "123456"))).toMatchObject({ kind: "put" });
    expect(t.run(put("/a/b", "1234567"))).toMatchObject(exceeded);
    expect(t.run(put("/a/c", ""))).toMatchObject(exceeded);
    t.run({ kind: "quota", key: "/a", keysMax: 0, bytesMax: 5 });
    expect(t.run(put("/a/b", "12345"))).toMatchObject({ kind: "put" });
    expect(t.run(put("/a/b", "123456"))).toMatchObject(exceeded);
    expect(t.run(put("/a/b", "54321"))).toMatchObject({ kind: "put" });
    expect(t.run(put("/a/b", "", { ignoreValue: true }))).toMatchObject({ kind: "put" });
    expect(t.machine.quota("/a")).toMatchObject({ keys: 1, bytes: 9 });
  });

  it("a quota error shows the decoded path", () => {
    const t = withQuota("/caf\xc3\xa9 100%", 1);
    t.run(put("/caf\xc3\xa9 100%/a"));
    expect(t.run(put("/caf\xc3\xa9 100%/b"))).toMatchObject({
      message: expect.stringContaining("quota of /café 100% is"),
    });
  });

  it("the quotas of all enclosing subtrees apply", () => {
    const t = withQuota("/a", 3);
    t.run({ kind: "quota", key: "/a/b/c", keysMax: 1, bytesMax: 0 });
    t.run(put("/a/b/c/1"));
    expect(t.run(put("/a/b/c/2"))).toMatchObject({ message: expect.stringContaining("/a/b/c is 1 keys") });
    t.run(put("/a/1"));
    t.run(put("/a/2"));
    expect(t.run(put("/a/3"))).toMatchObject({ message: expect.stringContaining("/a is 3 keys") });
  });

  it("a quota checks a transaction's net effect before applying any of it", () => {
    const t = withQuota("/a", 2);
    t.run(put("/a/1"));
    t.run(put("/a/2"));
    const { revision } = t.machine;
    expect(t.run(txn([], [put("/x"), put("/a/3")]))).toMatchObject(exceeded);
    expect(t.machine.revision).toBe(revision);
    expect(t.text("/x")).toBeUndefined();
    // A key covered by two deletes frees its quota only once.
    const overlapping = txn([], [del("/a/1"), del("/a/1", { end: "/a/2" }), put("/a/3"), put("/a/4")]);
    expect(t.run(overlapping)).toMatchObject(exceeded);
    expect(t.run(txn([], [put("/a/3"), del("/a/1")]))).toMatchObject({ kind: "txn" });
    // Only the branch that is taken counts, nested ones included.
    const guarded = txn([compare("/none", "version", "greater", 0)], [put("/a/9")], [put("/y")]);
    expect(t.run(guarded)).toMatchObject({ kind: "txn", succeeded: false });
    expect(t.run(txn([], [txn([], [put("/a/9")])]))).toMatchObject(exceeded);
  });

  it("a quota applies to the generated key of a sequential put", () => {
    const t = withQuota("/locks/a", 1);
    expect(t.run(put("/locks/a", "", { sequential: true }))).toMatchObject({ kind: "put" });
    expect(t.run(put("/locks/a", "", { sequential: true }))).toMatchObject(exceeded);
  });

  it("leases can end while a quota is exceeded", () => {
    const t = new TestMachine();
    const lease = t.lease();
    for (const name of ["1", "2", "3"]) t.run(put(`/a/${name}`, "value", { lease }));
    t.run({ kind: "quota", key: "/a", keysMax: 1, bytesMax: 1 });
    expect(t.machine.quota("/a")).toMatchObject({ keys: 3 });
    t.run({ kind: "expire", term: 1, leases: [lease], asOfIndex: t.machine.appliedIndex });
    expect(t.machine.quota("/a")).toMatchObject({ keys: 0, bytes: 0 });
  });

  it("quotas can be set, replaced and removed, and their number is limited", () => {
    const t = withQuota("/b", 1);
    t.run({ kind: "quota", key: "/a", keysMax: 0, bytesMax: 5 });
    t.run({ kind: "quota", key: "/b", keysMax: 7, bytesMax: 0 });
    expect(t.machine.quotas().map(({ key, keysMax }) => [key, keysMax])).toEqual([
      ["/a", 0],
      ["/b", 7],
    ]);
    for (const key of ["/a", "/b", "/never"]) t.run({ kind: "quota", key, keysMax: 0, bytesMax: 0 });
    expect(t.machine.quotas()).toEqual([]);
    expect(t.run({ kind: "quota", key: "/a", keysMax: -1, bytesMax: 0 })).toMatchObject({
      code: "INVALID_ARGUMENT",
    });
    for (let n = 0; n < QUOTAS_MAX; n += 1) t.run({ kind: "quota", key: `/q${n}`, keysMax: 1, bytesMax: 0 });
    const one = { kind: "quota", key: "/more", keysMax: 1, bytesMax: 0 } as const;
    expect(t.run(one)).toMatchObject({ message: expect.stringContaining(String(QUOTAS_MAX)) });
  });

  it("the state hash covers each quota's usage separately", () => {
    const hash = new StateHash();
    const quotas = new QuotaTable(hash);
    const lanes = () => [hash.a, hash.b];
    const set = (key: string, keys: number, bytes: number) =>
      finish(quotas.set({ key, keysMax: 9, bytesMax: 0 }, () => usageOf({ keys, bytes })));
    set("/a", 0, 0);
    set("/b", 0, 0);
    const empty = lanes();
    const seen = new Set<string>();
    for (const [key, keys, bytes] of [
      ["/a", 1, 0],
      ["/a", 0, 1],
      ["/b", 1, 0],
      ["/b", 0, 1],
      ["/a", 1, 2 ** 31],
    ] as const) {
      quotas.changed(key, keys, bytes);
      seen.add(String(lanes()));
      quotas.changed(key, -keys, -bytes);
      expect(lanes()).toEqual(empty);
    }
    expect(seen.size).toBe(5);
    // The hash is the same for measured and incrementally counted usage, regardless of earlier limits.
    quotas.changed("/a/x", 2, 70);
    const counted = lanes();
    finish(quotas.set({ key: "/a", keysMax: 0, bytesMax: 0 }, () => usageOf({ keys: 0, bytes: 0 })));
    set("/a", 2, 70);
    expect(lanes()).toEqual(counted);
  });

  it("quotas are part of the state hash, and removing them restores it", () => {
    const t = new TestMachine();
    const { hash } = t.machine;
    t.run({ kind: "quota", key: "/a", keysMax: 1, bytesMax: 0 });
    const other = t.machine.hash;
    expect(other).not.toBe(hash);
    t.run({ kind: "quota", key: "/a", keysMax: 2, bytesMax: 0 });
    expect(t.machine.hash).not.toBe(other);
    t.run({ kind: "quota", key: "/a", keysMax: 0, bytesMax: 0 });
    expect(t.machine.hash).toBe(hash);
  });

  it.each([1, 2, 3, 4])(
    "quota usage matches a full scan and stays within the limit, across restarts (seed %i)",
    (seed) => {
      const random = seeded(seed);
      const below = (count: number) => Math.floor(random() * count);
      const t = new TestMachine();
      const roots = ["", "/a", "/a/b", "/c"];
      for (const key of roots) t.run({ kind: "quota", key, keysMax: 6 + below(6), bytesMax: 60 + below(60) });
      const lease = t.lease();
      const key = () => `/${"ac"[below(2)]}${["", "/b", `/${below(5)}`, `/b/${below(5)}`][below(4)]}`;
      const write = (): TxnOperation => {
        const dice = random();
        if (dice < 0.7) {
          const options = { lease: random() < 0.3 ? lease : 0, sequential: random() < 0.1 };
          return put(key(), "v".repeat(below(12)), options);
        }
        return del(key(), { subtree: random() < 0.2 });
      };
      const seen = new Set<string>();
      for (let step = 0; step < 1_500; step += 1) {
        const result =
          random() < 0.7 ? t.run(txn([], [write()])) : t.run(txn([], [write(), write(), txn([], [write()])]));
        seen.add(result.kind === "error" ? result.code : result.kind);
        if (random() < 0.02) {
          t.flush();
          const { hash } = t.machine;
          t.restart();
          expect(t.machine.hash).toBe(hash);
        }
        for (const quota of t.machine.quotas()) {
          const { entries } = t.range(`${quota.key}/`, { end: `${quota.key}0` });
          const own = quota.key === "" ? [] : t.range(quota.key).entries;
          const all = [...own, ...entries];
          const bytes = all.reduce((sum, each) => sum + each.key.length + (each.entry?.value.length ?? 0), 0);
          expect([quota.keys, quota.bytes]).toEqual([all.length, bytes]);
          expect(quota.keys).toBeLessThanOrEqual(quota.keysMax);
          expect(quota.bytes).toBeLessThanOrEqual(quota.bytesMax);
          expect(t.machine.measure(quota.key, t.machine.revision, undefined, 1_000)).toMatchObject({
            keys: quota.keys,
            bytes: quota.bytes,
          });
        }
      }
      expect(seen).toContain("QUOTA_EXCEEDED");
      expect(seen).toContain("txn");
    },
  );
});

describe("measuring a subtree", () => {
  it("measuring a subtree resumes from its cursor at the same revision", () => {
    const t = new TestMachine();
    for (const name of ["a", "a/1", "a/2", "a/3", "ab"]) t.run(put(`/${name}`, "12"));
    const { revision } = t.machine;
    const first = t.machine.measure("/a", revision, undefined, 2);
    expect(first).toEqual({ keys: 2, bytes: 10, next: "/a/2" });
    t.run(del("/a/2"));
    t.run(put("/a/3", "longer"));
    t.run(put("/a/4"));
    expect(t.machine.measure("/a", revision, "/a/2", 9)).toEqual({ keys: 2, bytes: 12, next: undefined });
    expect(t.machine.measure("", t.machine.revision, undefined, 9)).toMatchObject({ keys: 5 });
    t.run({ kind: "compact", revision: t.machine.revision });
    expect(t.machine.measure("/a", revision, "/a/2", 9)).toMatchObject({ code: "COMPACTED" });
    expect(t.machine.read(range("/a/4"))).toMatchObject({ count: 1 });
  });
});

describe("the reserve beyond a quota", () => {
  const reserving = (...then: TxnOperation[]) => ({ ...txn([], then, []), usesReserve: true }) as const;

  it("the quota reserve accepts empty values from transactions that request it, until it is exhausted", () => {
    const t = withQuota("/app", 1);
    t.run(put("/app/a", "message"));
    expect(t.run(txn([], [put("/app/claim", "")], []))).toMatchObject(exceeded);
    for (let at = 0; at < RESERVE.keys; at += 1) {
      expect(t.run(reserving(put(`/app/claim/${at}`, "")))).toMatchObject({ kind: "txn" });
    }
    expect(t.run(reserving(put("/app/one-more", "")))).toMatchObject(exceeded);
  });

  it("the quota reserve has a byte limit", () => {
    const t = withQuota("/app", 0, 10);
    const keyOf = (bytes: number): string => "/app/".padEnd(bytes, "k");
    expect(t.run(reserving(put(keyOf(RESERVE.bytes + 11), "")))).toMatchObject(exceeded);
    expect(t.run(reserving(put(keyOf(RESERVE.bytes + 10), "")))).toMatchObject({ kind: "txn" });
  });

  it("the quota reserve is unavailable to non-empty values and nested transactions", () => {
    const t = withQuota("/app", 1);
    t.run(put("/app/a", "message"));
    expect(t.run(reserving(put("/app/claim", ""), put("/app/b", "v")))).toMatchObject(exceeded);
    expect(t.run(txn([], [reserving(put("/app/claim", ""))], []))).toMatchObject(exceeded);
  });

  it("the reserve also applies to a full store, but not while nodes are low on space", () => {
    const t = new TestMachine();
    t.run(put("/a", "x".repeat(1_000)));
    t.run({ kind: "limits", spaceBytesMax: 1_000, sessionResultBytesMax: 0 });
    expect(t.run(put("/claim", ""))).toMatchObject({ code: "SPACE_EXCEEDED" });
    expect(t.run(reserving(put("/claim", "")))).toMatchObject({ kind: "txn" });
    t.run({ kind: "limits", spaceBytesMax: GROWTH_STOPPED_BYTES, sessionResultBytesMax: 0 });
    expect(t.run(reserving(put("/other", "")))).toMatchObject({ code: "SPACE_EXCEEDED" });
  });
});
