import { ErrorCode } from "@quorate/proto";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { eventually } from "../../../../test/eventually.js";
import { scriptedCluster } from "../../../test-support/scripted-cluster.js";
import type { ScriptedNode } from "../../../test-support/scripted-node.js";
import { steadyClock } from "../../../test-support/steady-clock.js";
import { connect } from "../../client/connect.js";
import type { Quorate } from "../../client/quorate.js";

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
