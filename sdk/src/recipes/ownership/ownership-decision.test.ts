import { describe, expect, it } from "vitest";
import { sequentialPath } from "../../kv/sequential-path.js";
import { awaitsGrant, decide, isUncontended, planChecks } from "./ownership-decision.js";
import { exclusiveRules } from "./queue-rules.js";

const KEY = "/l/own";
const TOKEN = 9;

const mutex = exclusiveRules;
const writer = { shared: false, others: ["/l/other"], lock: "/l", blocking: true };
const reader = { ...writer, shared: true };

const ownQueue = { kind: "ownQueue", key: KEY };
const otherQueue = { kind: "otherQueue", key: "/l/other" };
const etcdClients = { kind: "etcdClients", key: KEY };

/** The response to a put, whose listing shows the entries with these tokens. */
function entered(tokens: number[], isBehindEtcd = false) {
  const nodes = tokens.map((createRevision) => {
    const path = sequentialPath(KEY, createRevision);
    return { path, entry: { path, createRevision, lease: 1, version: 1 } };
  });
  return {
    entry: { key: KEY, path: sequentialPath(KEY, TOKEN), token: TOKEN },
    front: { nodes },
    others: [],
    isBehindEtcd,
  };
}

/** The checks of a contender, as an array. */
function plan(isBehindEtcd: boolean, rules) {
  const checks = [];
  for (let check = planChecks(entered([TOKEN], isBehindEtcd), rules); check; check = check.next) {
    checks.push({ kind: check.kind, key: check.key });
  }
  return checks;
}

const first = { present: true, predecessor: undefined };
const behind = { present: true, predecessor: "/p" };
const missing = { present: false, predecessor: undefined };
const missingBehind = { present: false, predecessor: "/p" };

describe("the decision after a read", () => {
  const next = ownQueue;

  it("grants the key to the first entry", () => {
    expect(decide(mutex, ownQueue, first)).toEqual({ kind: "owned" });
  });

  it("withholds the key while checks remain", () => {
    expect(decide(mutex, { ...ownQueue, next: etcdClients }, first)).toEqual({
      kind: "passed",
      next: etcdClients,
    });
  });

  it("makes an exclusive contender wait for its predecessor", () => {
    expect(decide(mutex, ownQueue, behind)).toEqual({ kind: "wait", path: "/p", isOwnEntryGone: false });
  });

  it("lets a reader own the key beside earlier readers", () => {
    expect(decide(reader, ownQueue, behind)).toEqual({ kind: "owned" });
  });

  it.each([otherQueue, etcdClients])("makes a reader wait for a predecessor in $kind", (check) => {
    expect(decide(reader, { ...check, next }, missingBehind)).toEqual({
      kind: "wait",
      path: "/p",
      isOwnEntryGone: false,
    });
  });

  it.each([otherQueue, etcdClients])("does not expect the contender's entry in $kind", (check) => {
    expect(decide(writer, { ...check, next }, missing)).toEqual({ kind: "passed", next });
  });

  it("reports a missing entry, whether or not checks remain", () => {
    expect(decide(mutex, ownQueue, missing)).toEqual({ kind: "gone" });
    expect(decide(mutex, { ...ownQueue, next: etcdClients }, missing)).toEqual({ kind: "gone" });
  });

  it("reports a missing entry behind a predecessor at once only if that does not conflict", () => {
    expect(decide(reader, ownQueue, missingBehind)).toEqual({ kind: "gone" });
    expect(decide(mutex, ownQueue, missingBehind)).toEqual({
      kind: "wait",
      path: "/p",
      isOwnEntryGone: true,
    });
  });
});

describe("the order of the checks", () => {
  it("has only the own queue for a mutex", () => {
    expect(plan(false, mutex)).toEqual([ownQueue]);
  });

  it("has other queues before the own one", () => {
    expect(plan(false, reader)).toEqual([otherQueue, ownQueue]);
  });

  it("has etcd clients after native contenders, and the own queue again after each wait for them", () => {
    expect(plan(true, mutex)).toEqual([ownQueue, etcdClients, ownQueue]);
    const onLockKey = { kind: "etcdClients", key: "/l" };
    expect(plan(true, writer)).toEqual([otherQueue, ownQueue, onLockKey, ownQueue, etcdClients, ownQueue]);
  });
});

describe("the shortcuts", () => {
  it("need no read only for a first entry with no etcd client", () => {
    expect(isUncontended(entered([TOKEN]), mutex)).toBe(true);
    expect(isUncontended(entered([3, TOKEN]), mutex)).toBe(false);
    expect(isUncontended(entered([TOKEN], true), mutex)).toBe(false);
  });

  it("need no read for a reader or a first writer if the other queue is empty", () => {
    const [empty, used] = [[{ nodes: [], more: false }], [entered([3]).front]];
    expect(isUncontended({ ...entered([TOKEN]), others: empty }, writer)).toBe(true);
    expect(isUncontended({ ...entered([3, TOKEN]), others: empty }, writer)).toBe(false);
    expect(isUncontended({ ...entered([TOKEN]), others: used }, writer)).toBe(false);
    expect(isUncontended({ ...entered([3, 4]), others: empty }, reader)).toBe(true);
    expect(isUncontended({ ...entered([TOKEN]), others: used }, reader)).toBe(false);
    expect(isUncontended({ ...entered([TOKEN], true), others: empty }, reader)).toBe(false);
  });

  it("ask for the grant only for a blocking mutex behind another contender", () => {
    const second = entered([3, TOKEN]);
    expect(awaitsGrant(second, mutex)).toBe(true);
    expect(awaitsGrant(entered([TOKEN]), mutex)).toBe(false);
    expect(awaitsGrant(second, { ...mutex, blocking: false })).toBe(false);
    expect(awaitsGrant(second, { ...mutex, shared: true })).toBe(false);
    expect(awaitsGrant(second, writer)).toBe(false);
  });
});
