import { describe, expect, it } from "vitest";
import { type Entry, sequentialKey } from "../../../server/src/state-machine/index.ts";
import { EtcdHolders } from "./etcd-holders.ts";
import { OwnershipQueues } from "./ownership-queue.ts";
import { ReferenceHistory } from "./reference-history.ts";

const path = "/l";
const LEASE = 0xa;
const key = `${path}/a`;

/** Creates a lock whose queue changes once per millisecond, so revision N is applied at N ms. */
function lock() {
  const history = new ReferenceHistory();
  const queues = new OwnershipQueues(history.live);
  const leases = new Set([LEASE]);
  const holders = new EtcdHolders(history, queues, { alive: (lease) => leases.has(lease) });
  const now = () => ({ client: "c1", trueMs: history.revision });
  holders.event({ kind: "etcdContending", path, ...now() });
  const change = (at: string, exists: boolean): void => {
    const revision = history.revision + 1;
    const revisions = { createRevision: revision, modRevision: revision };
    const entry: Entry = { key: at, value: "", version: 1, lease: LEASE, ...revisions };
    const previous = history.live.get(at);
    const changes = [{ seq: revision, revision, key: at, entry: exists ? entry : undefined, previous }];
    history.addChanges(changes, revision);
    queues.changed(changes, revision);
  };
  return {
    holders,
    leases,
    put: (at: string) => change(at, true),
    remove: (at: string) => change(at, false),
    granted: (sentMs = 0, nodeId?: number) =>
      holders.event({ kind: "etcdGranted", path, key, token: undefined, nodeId, sentMs, ...now() }),
    releasing: () => holders.event({ kind: "etcdReleasing", key, ...now() }),
    seen: (token: number, sentMs: number) =>
      holders.event({ kind: "etcdLeaderSeen", path, token, sentMs, ...now() }),
  };
}

describe("MUTEX for etcd clients", () => {
  it("reports a lock granted to an etcd client while an SDK client is ahead of it in the queue", () => {
    const { put, remove, granted } = lock();
    put(sequentialKey(path, 1));
    put(key);
    expect(granted).toThrow("did not own it");
    remove(sequentialKey(path, 1));
    expect(granted).not.toThrow();
  });

  it("reports a lock granted to an etcd client whose ownership had ended before the call", () => {
    const { put, remove, granted } = lock();
    put(key);
    remove(key);
    expect(() => granted(3)).toThrow("did not own it");
  });

  it("reports a grant of a lock that has passed on, unless its node confirmed it in time", () => {
    const { put, remove, granted, holders, leases } = lock();
    put(sequentialKey(path, 1));
    put(key);
    remove(sequentialKey(path, 1));
    remove(key);
    leases.delete(LEASE);
    holders.readServed(1, 2);
    holders.readServed(2, 3);
    expect(() => granted(0, 1)).toThrow("after it had passed on");
    expect(() => granted(0, 2)).not.toThrow();
  });

  it("reports an etcd lock key that disappears without a lease expiry or a delete request", () => {
    const [expired, broken] = [lock(), lock()];
    for (const { put, remove, granted, releasing } of [expired, broken]) {
      put(key);
      granted();
      remove(key);
      expect(releasing).toThrow("lost its entry");
    }
    expired.leases.delete(LEASE);
    expect(expired.releasing).not.toThrow();
    broken.holders.deleteRequested(key);
    expect(broken.releasing).not.toThrow();
  });

  it("reports an etcd election response that names a leader who resigned before the request", () => {
    const { put, remove, seen } = lock();
    put(key);
    remove(key);
    expect(() => seen(1, 2)).not.toThrow();
    expect(() => seen(1, 3)).toThrow("did not lead");
  });
});
