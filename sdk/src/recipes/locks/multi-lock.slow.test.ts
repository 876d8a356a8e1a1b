import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { ErrorCode } from "#proto";
import { eventually } from "../../../../test/eventually.ts";
import { scriptedCluster } from "../../../test-support/scripted-cluster.ts";
import type { ScriptedNode } from "../../../test-support/scripted-node.ts";
import { steadyClock } from "../../../test-support/steady-clock.ts";
import { connect } from "../../client/connect.ts";
import type { Quorate } from "../../client/quorate.ts";
import { compare } from "../../kv/compare.ts";
import { op } from "../../kv/op.ts";

steadyClock();

const { startNode } = scriptedCluster();

let node: ScriptedNode;
let client: Quorate;
let other: Quorate;

beforeEach(async () => {
  node = await startNode();
  client = await connect(node.endpoint);
  other = await connect(node.endpoint);
});

afterEach(async () => {
  await Promise.all([client.close(), other.close()]);
});

const queued = (): string[] => [...node.store.entries.keys()];

/** Asserts that a value is defined. */
function there<T>(value: T | undefined): T {
  if (value === undefined) throw new Error("there is none");
  return value;
}

describe("lockAll", () => {
  it("lockAll excludes clients that request overlapping keys in a different order", async () => {
    let holders = 0;
    const take = async (quorate: Quorate, keys: readonly string[]): Promise<void> => {
      await using locks = await quorate.lockAll(keys);
      holders += 1;
      expect(holders).toBe(1);
      await quorate.put("/written", "yes", { fence: there(locks.locks[0]) });
      holders -= 1;
    };
    await Promise.all(
      Array.from({ length: 6 }, (_, n) =>
        n % 2 === 0 ? take(client, ["/l/a", "/l/b"]) : take(other, ["/l/b", "/l/a"]),
      ),
    );
    await eventually(() => queued().join() === "/written");
  });

  it("lockAll holds no lock if one of them times out", async () => {
    await using taken = await other.lock("/l/b");
    await expect(client.lockAll(["/l/a", "/l/b", "/l/c"], { timeoutMs: 100 })).rejects.toMatchObject({
      code: "DEADLINE_EXCEEDED",
      message: expect.stringContaining("/l/a, /l/b, /l/c: not acquired within 100 ms: /l/b is held by"),
    });
    await eventually(() => queued().join() === taken.path);
  });

  it("lockAll starts over if one lock is lost while it waits for another", async () => {
    const taken = await other.lock("/l/b");
    const waiting = client.lockAll(["/l/a", "/l/b"]);
    await eventually(() => queued().filter((path) => path.startsWith("/l/b/")).length === 2);
    await other.delete(there(queued().find((path) => path.startsWith("/l/a/"))));
    await eventually(() => queued().some((path) => path.startsWith("/l/a/")));
    await taken.release();
    await using locks = await waiting;
    expect(locks.signal.aborted).toBe(false);
    await client.put("/written", "yes", { fence: there(locks.locks[0]) });
  });

  it("lockAll releases all locks when one is lost", async () => {
    const locks = await client.lockAll(["/l/b", "/l/a"]);
    expect(locks.locks.map(({ key }) => key)).toEqual(["/l/a", "/l/b"]);
    expect(locks.signal.aborted).toBe(false);
    await other.delete(locks.locks[1]?.path ?? "");
    await eventually(() => locks.signal.aborted);
    expect(locks.signal.reason).toMatchObject({ code: "FENCED" });
    await eventually(() => queued().length === 0);
  });

  it("lockAll rejects duplicate keys and an empty list", async () => {
    await expect(client.lockAll(["/a", "/b", "/a"])).rejects.toMatchObject({
      code: "INVALID_ARGUMENT",
      message: 'lockAll: keys: expected each key once, got "/a" twice',
    });
    await expect(client.lockAll([])).rejects.toMatchObject({ code: "INVALID_ARGUMENT" });
  });
});

describe("several locks", () => {
  const keysOf = (count: number): string[] => Array.from({ length: count }, (_, n) => `/l/${100 + n}`);

  it("keeps only the keys before a busy one while it waits", async () => {
    const taken = await other.lock("/l/b");
    const { promise: isWaiting, resolve: onWait } = Promise.withResolvers<void>();
    const waiting = client.lockAll(["/l/c", "/l/b", "/l/a", "/l/d"], { onWait });
    await isWaiting;
    await eventually(
      () =>
        queued()
          .map((path) => path[3])
          .sort()
          .join("") === "abb",
    );
    await (await other.lock("/l/c")).release();
    await taken.release();
    await (await waiting).release();
    expect(queued()).toEqual([]);
  });

  it("keeps its turn for the first key", async () => {
    const taken = await other.lock("/l/a");
    const order: string[] = [];
    const calls = Object.entries({ all: client.lockAll(["/l/a", "/l/b"]), one: client.lock("/l/a") });
    const ends = calls.map(async ([name, call]) => {
      await using _ = await call;
      order.push(name);
    });
    await eventually(() => queued().filter((path) => path.startsWith("/l/a/")).length === 3);
    await taken.release();
    await Promise.all(ends);
    expect(order).toEqual(["all", "one"]);
  });

  it.each([0, 1, 50, 99])("enters each queue once if key %i of 100 is busy", async (busy) => {
    const keys = keysOf(100);
    const taken = await other.lock(keys[busy]);
    const { promise: isWaiting, resolve: onWait } = Promise.withResolvers<void>();
    const waiting = client.lockAll(keys, { onWait });
    await isWaiting;
    expect(queued()).toHaveLength(busy + 2);
    await taken.release();
    const { locks } = await waiting;
    // Each revision is an entry of the result, or the release of `taken`.
    const revisions = (await client.list("/l")).revision - taken.token;
    expect(revisions).toBe(new Set(locks.map(({ token }) => token)).size + 1);
  });

  it("releases the later keys if another client gets the first just before it", async () => {
    // An entry without a lease passes for data until the queue is read.
    const taken = await other.lock("/l/a");
    await other.put(taken.path, "");
    const waiting = client.lockAll(["/l/a", "/l/b"]);
    await eventually(() => queued().filter((path) => path.startsWith("/l/a/")).length === 2);
    await (await other.lock("/l/b")).release();
    await taken.release();
    await (await waiting).release();
    expect(queued()).toEqual([]);
  });

  it("acquires keys whose values do not fit in one request", async () => {
    await using all = await client.lockAll(keysOf(20), { value: "x".repeat(100_000) });
    expect(all.locks).toHaveLength(20);
  });

  it.each(["/l/b\ud800", `/l/${"b".repeat(9_000)}`])(
    "leaves no entry if a later key is invalid (%#)",
    async (key) => {
      await expect(client.lockAll(["/l/a", key])).rejects.toMatchObject({ code: "INVALID_ARGUMENT" });
      await eventually(() => queued().length === 0);
    },
  );

  it("leaves no entry if it is aborted while its requests are under way", async () => {
    const stop = new AbortController();
    const acquiring = client.lockAll(keysOf(50), { signal: stop.signal });
    setImmediate(() => stop.abort());
    await expect(acquiring).rejects.toMatchObject({ code: "CANCELLED" });
    await client.get("/l");
    await eventually(() => queued().length === 0);
  });

  it("fences every kind of write with all of 100 locks", async () => {
    const fence = await client.lockAll(keysOf(100));
    expect((await client.put("/s", "", { fence, sequential: true })).path).toMatch(/^\/s\/\d{16}$/);
    await client.fenced(fence).put("/a", "1", { ifModRevision: 0 });
    await expect(client.put("/a", "2", { fence, ifModRevision: 0 })).rejects.toThrow("mod revision is not 0");
    await client.transact(async (tx) => tx.put("/b", `${(await tx.get("/a"))?.text()}`), { fence });
    expect((await client.txn({ then: [op.get("/b")], fence })).results).toHaveLength(1);
    expect(await client.delete("/b", { fence })).toMatchObject({ deleted: 1 });
    const { id } = await client.grantLease(5_000, { fence });
    await client.revokeLease(id, { fence });
    expect(node.store.leases).not.toContain(id);
  });

  it.each(
    Object.entries({
      put: (fence) => client.put("/a", "", { fence }),
      "failing put": (fence) => client.put("/a", "", { fence, ifModRevision: 1 }),
      delete: (fence) => client.delete("/l", { fence, recursive: true }),
      otherwise: (fence) =>
        client.txn({ compares: [compare.exists("/no")], otherwise: [op.put("/a", "")], fence }),
      "failing txn": (fence) => client.txn({ compares: [compare.exists("/no")], fence }),
      read: (fence) => client.txn({ then: [op.get("/a")], fence }),
      transact: (fence) => client.transact((tx) => tx.put("/a", ""), { fence }),
      grant: (fence) => client.grantLease(5_000, { fence }),
      revoke: async (fence) => client.revokeLease((await client.grantLease(5_000)).id, { fence }),
      send: (fence) => client.queue("/mail").send("", { fence }),
    }),
  )("the cluster rejects a %s if only the last of its locks is lost", async (_name, write) => {
    const fence = await client.lockAll(keysOf(3));
    // The client must not learn of the loss, or it would release the other locks.
    vi.spyOn(fence.locks[0], "release").mockResolvedValue();
    await other.delete(fence.locks[2].path);
    await expect(write(fence)).rejects.toMatchObject({
      code: "FENCED",
      message: expect.stringContaining(`"/l/102" is not held under token ${fence.locks[2].token}`),
    });
    expect(queued().filter((path) => !path.startsWith("/l/"))).toEqual([]);
  });

  it("accepts any list of locks as a fence, but not one that names a waiter", async () => {
    const locks = [await client.lock("/l/a"), await client.readLock("/l/b"), await client.readLock("/l/b")];
    await client.put("/a", "", { fence: { locks } });
    await node.store.put("/l/a", "", { sequential: true, lease: client.sessionId });
    const fence = { locks: [...locks, { key: "/l/a", token: node.store.revision }] };
    await expect(client.put("/a", "", { fence })).rejects.toMatchObject({ code: "FENCED" });
  });

  it("100 locks leave a transaction all of its 128 operations", async () => {
    const then = keysOf(128).map((key) => op.put(`/data${key}`, ""));
    const { results } = await client.withLock(keysOf(100), () => client.txn({ then }));
    expect(results).toHaveLength(128);
  });

  it("withLock runs its function under several keys, and releases them", async () => {
    const keys = await client.withLock(["/l/b", "/l/a"], async (_signal, { locks }) => {
      expect(await other.tryLock("/l/b")).toBeUndefined();
      await client.put("/a", "");
      return locks.map(({ key }) => key);
    });
    expect([keys, queued()]).toEqual([["/l/a", "/l/b"], ["/a"]]);
  });

  it("withLock fences the function's writes, and rejects, if one lock is broken", async () => {
    let refusal: unknown;
    const running = client.withLock(["/l/a", "/l/b"], async (_signal, { locks }) => {
      // The session applies both in order, so the client cannot know of the loss when it sends the put.
      const breaking = client.delete(locks[1].path, { fence: null });
      refusal = await client.put("/a", "").catch((error) => error);
      await breaking;
    });
    await expect(running).rejects.toMatchObject({ code: "FENCED", outcome: "unknown" });
    expect(refusal).toMatchObject({ code: "FENCED" });
    expect(queued()).toEqual([]);
  });

  it("closing the client keeps all keys of withLock until its function has ended", async () => {
    const [started, finish] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const work = (): Promise<void> => {
      started.resolve();
      return finish.promise;
    };
    const running = client.withLock(["/l/a", "/l/b"], work).catch(() => undefined);
    await started.promise;
    const closing = client.close();
    expect([await other.tryLock("/l/a"), await other.tryLock("/l/b")]).toEqual([undefined, undefined]);
    finish.resolve();
    await Promise.all([running, closing]);
    expect(queued()).toEqual([]);
  });

  it("withLock releases all keys after holdMaxMs", async () => {
    const hanging = client.withLock(["/l/a", "/l/b"], () => new Promise(() => undefined), { holdMaxMs: 20 });
    await expect(hanging).rejects.toMatchObject({ code: "FENCED" });
    expect(queued()).toEqual([]);
  });
});

describe("requestRelease", () => {
  it("a release request notifies the holder without releasing the lock, and leaves no keys behind", async () => {
    const lock = await client.lock("/l/a");
    const next = other.lock("/l/a");
    expect(lock.releaseRequested.aborted).toBe(false);
    expect(await other.requestRelease("/l/a", { note: "a release is due" })).toBe(true);
    await eventually(() => lock.releaseRequested.aborted);
    expect(lock.releaseRequested.reason).toMatchObject({
      name: "AbortError",
      message: "/l/a: somebody asks for it: a release is due",
    });
    expect(lock.signal.aborted).toBe(false);
    await lock.release();
    const taken = await next;
    expect(taken.releaseRequested.aborted).toBe(false);
    expect(queued()).toEqual([taken.path]);
  });

  it("a release request is delivered even if its event was compacted", async () => {
    const lock = await client.lock("/l/a");
    const key = `${lock.path}/release`;
    await eventually(() => node.watches.count > 0);
    node.watches.end(ErrorCode.COMPACTED);
    await node.store.put(key);
    await eventually(() => lock.releaseRequested.aborted);
    await lock.release();
    expect(queued()).toEqual([]);
  });

  it("a release request also reaches a leader, and reports when there is no holder", async () => {
    expect(await other.requestRelease("/leader")).toBe(false);
    const leadership = await client.campaign("/leader", "one");
    await other.requestRelease("/leader");
    await eventually(() => leadership.releaseRequested.aborted);
    await leadership.resign();
  });
});
