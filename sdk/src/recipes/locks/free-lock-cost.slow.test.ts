import { describe, expect, it } from "vitest";
import { eventually } from "../../../../test/eventually.ts";
import { scriptedCluster } from "../../../test-support/scripted-cluster.ts";
import { steadyClock } from "../../../test-support/steady-clock.ts";

steadyClock();
const { startNode, open } = scriptedCluster();

/** The operations of each message that the node receives during a call. A message is one round trip. */
async function roundTrips(node, call) {
  const before = node.requests.length;
  await call();
  return node.requests
    .slice(before)
    .map(({ operations }) => operations.map(({ operation }) => operation.case))
    .filter((operations) => operations.length > 0);
}

const below = (node, directory) =>
  [...node.store.entries.keys()].filter((path) => path.startsWith(`${directory}/`));

const free = {
  lock: (client, options) => client.lock("/l", options),
  tryLock: (client, options) => client.tryLock("/l", options),
  trySemaphore: (client, options) => client.trySemaphore("/l", 1, options),
  readLock: (client, options) => client.readLock("/l", options),
  writeLock: (client, options) => client.writeLock("/l", options),
  semaphore: (client, options) => client.semaphore("/l", 1, options),
  campaign: (client, options) => client.campaign("/l", "ann", options),
};

describe.each(Object.entries(free))("a free %s", (_name, acquire) => {
  it("takes one put, its token is a valid fence, and its release takes one delete", async () => {
    const node = await startNode();
    const client = await open(node);
    let held: unknown;
    expect(await roundTrips(node, async () => (held = await acquire(client)))).toEqual([["put"]]);
    await client.put("/data", "", { fence: held });
    expect(await roundTrips(node, () => held[Symbol.asyncDispose]())).toEqual([["delete"]]);
  });

  it("is acquired once if the response is lost", async () => {
    const node = await startNode();
    const client = await open(node);
    node.onOperation = () => ({ kind: "apply-silently" });
    const acquiring = acquire(client);
    await eventually(() => below(node, "/l").length === 1);
    node.onOperation = () => ({ kind: "serve" });
    node.breakSessions();
    const { path } = await acquiring;
    expect(below(node, "/l")).toEqual([path]);
  });

  it("is released if the call is aborted before the response", async () => {
    const node = await startNode();
    const client = await open(node);
    const [answers, abort] = [Promise.withResolvers(), new AbortController()];
    node.answersAfter = answers.promise;
    const acquiring = acquire(client, { signal: abort.signal });
    await eventually(() => below(node, "/l").length === 1);
    abort.abort();
    await expect(acquiring).rejects.toMatchObject({ code: "CANCELLED" });
    answers.resolve();
    await eventually(() => below(node, "/l").length === 0);
  });
});

it("a read lock takes one put beside any number of readers", async () => {
  const node = await startNode();
  const client = await open(node);
  await Promise.all(Array.from({ length: 40 }, () => client.readLock("/l")));
  expect(await roundTrips(node, () => client.readLock("/l"))).toEqual([["put"]]);
});

it.each([
  ["readLock", "writeLock"],
  ["writeLock", "readLock"],
  ["writeLock", "writeLock"],
  ["semaphore", "semaphore"],
])("of a %s and a %s in one commit, the second waits for the first", async (first, second) => {
  const client = await open(await startNode());
  const waits = Promise.withResolvers();
  const holding = free[first](client);
  const waiting = free[second](client, { onWait: () => waits.resolve("waits") });
  expect(await Promise.race([waits.promise, waiting])).toBe("waits");
  const held = await holding;
  await held.release();
  expect((await waiting).token).toBeGreaterThan(held.token);
});

describe("a semaphore", () => {
  it("that is in use gives a free permit for one put", async () => {
    const node = await startNode();
    const client = await open(node);
    await client.semaphore("/l", 3);
    expect(await roundTrips(node, () => client.semaphore("/l", 3))).toEqual([["put"]]);
  });

  it("counts many holders", async () => {
    const client = await open(await startNode());
    await Promise.all(Array.from({ length: 20 }, () => client.semaphore("/l", 20)));
    const waits = Promise.withResolvers();
    const waiting = client.semaphore("/l", 20, { onWait: () => waits.resolve("waits") });
    expect(await Promise.race([waits.promise, waiting])).toBe("waits");
  });

  it("without holders reserves its permit for a waiter that has not taken it yet", async () => {
    const node = await startNode();
    const client = await open(node);
    const lease = await node.store.createSession(60_000);
    await node.store.put("/l/turn", "", { sequential: true, lease });
    const waits = Promise.withResolvers();
    const waiting = client.semaphore("/l", 1, { onWait: () => waits.resolve("waits") });
    expect(await Promise.race([waits.promise, waiting])).toBe("waits");
    expect(below(node, "/l/held")).toEqual([]);
    await node.store.endLease(lease);
    await waiting;
  });
});

it("a free detached lock gets its lease and moves to it in one round trip", async () => {
  const node = await startNode();
  const client = await open(node);
  expect(await roundTrips(node, () => client.lockDetached("/l", 5_000))).toEqual([["put"], ["grant", "put"]]);
});

it("lockAll takes the free keys behind a busy one in one round trip", async () => {
  const node = await startNode();
  const client = await open(node);
  const hot = await client.lock("/a");
  const waits = Promise.withResolvers();
  const acquiring = client.lockAll(["/a", "/b", "/c", "/d"], { onWait: waits.resolve });
  await waits.promise;
  const trips = await roundTrips(node, () => Promise.all([node.store.delete(hot.path), acquiring]));
  expect(trips).toHaveLength(1);
});
