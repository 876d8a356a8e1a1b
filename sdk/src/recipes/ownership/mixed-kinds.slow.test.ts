import { expect, it } from "vitest";
import { eventually } from "../../../../test/eventually.ts";
import { scriptedCluster } from "../../../test-support/scripted-cluster.ts";

const { startNode, open } = scriptedCluster();

const KEY = "/locks/l";
const refusal = { code: "INVALID_ARGUMENT", message: expect.stringContaining("one kind of lock at a time") };

/** Resolves once the Web Lock is held, and holds it until the client closes. */
const webLock = (mode) => (client) =>
  new Promise((resolve, reject) => {
    const hold = (lock) => {
      resolve(lock);
      return new Promise((end) => lock.signal.addEventListener("abort", end));
    };
    client.lockManager("/locks").request("l", { mode }, hold).catch(reject);
  });

const kinds = {
  mutex: {
    lock: (client) => client.lock(KEY),
    tryLock: (client) => client.tryLock(KEY),
    campaign: (client) => client.campaign(KEY, "a"),
    lockDetached: (client) => client.lockDetached(KEY, 60_000),
    lockAll: (client) => client.lockAll(["/locks/a", KEY]),
  },
  readWrite: {
    readLock: (client) => client.readLock(KEY),
    writeLock: (client) => client.writeLock(KEY),
    "a shared Web Lock": webLock("shared"),
    "an exclusive Web Lock": webLock("exclusive"),
  },
  semaphore: {
    semaphore: (client) => client.semaphore(KEY, 2),
    trySemaphore: (client) => client.trySemaphore(KEY, 2),
  },
};
const calls = Object.entries(kinds).flatMap(([kind, ways]) =>
  Object.entries(ways).map(([name, take]) => ({ kind, name, take })),
);

const keysOf = (node) => [...node.store.entries.keys()].sort();

async function expectOthersRejected(node, { kind, take }, prepare = (_client) => undefined) {
  const [holder, other] = [await open(node), await open(node)];
  await prepare(holder);
  await take(holder);
  const before = keysOf(node);
  for (const second of calls.filter((each) => each.kind !== kind)) {
    await expect(second.take(other), second.name).rejects.toMatchObject(refusal);
  }
  await eventually(() => keysOf(node).join() === before.join(), "the rejected entries to be gone");
}

it.each(calls)("$name makes every other kind fail, without leaving an entry", async (call) => {
  await expectOthersRejected(await startNode(), call);
});

it.each(calls)("$name is found among data and nested locks", async (call) => {
  await expectOthersRejected(await startNode(), call, async (client) => {
    const names = ["-", "0", "00", "held", "i", "read", "s", "turn", "write"];
    const paths = names.flatMap((name) => [1, 2, 3, 4, 5].map((n) => `${KEY}/${name}/.${n}`));
    await Promise.all(paths.map((path) => client.put(path, "", { lease: "session" })));
    await Promise.all([
      client.lock(`${KEY}/7`),
      client.readLock(`${KEY}/inner`),
      client.lock(`${KEY}/read/x`),
    ]);
  });
});

it("a key takes another kind once it is free, and the first of simultaneous requests wins", async () => {
  const client = await open(await startNode());
  await (await client.lock(KEY)).release();
  await (await client.writeLock(KEY)).release();
  const results = await Promise.allSettled([
    client.semaphore(KEY, 1),
    client.lock(KEY),
    client.readLock(KEY),
  ]);
  expect(results.map(({ status }) => status)).toEqual(["fulfilled", "rejected", "rejected"]);
});

it("a request that is being rejected does not make the key's own kind fail", async () => {
  const client = await open(await startNode());
  const first = await client.readLock(KEY);
  const [mutex, second] = await Promise.allSettled([client.lock(KEY), client.readLock(KEY)]);
  expect(mutex).toMatchObject({ reason: refusal });
  expect([first.held, second.value?.held]).toEqual([true, true]);
});

it("a free mutex with a few keys below it takes one request", async () => {
  const node = await startNode();
  const client = await open(node);
  for (const name of ["config", "state", "version"]) await client.put(`${KEY}/${name}`, "");
  const sent: string[] = [];
  node.onOperation = ({ operation }) => {
    if (operation.case !== "keepAlive") sent.push(operation.case);
    return { kind: "serve" };
  };
  await client.lock(KEY);
  expect(sent).toEqual(["put"]);
});

it("a write lock can protect a directory of sequential keys", async () => {
  const client = await open(await startNode());
  await client.put(KEY, "item", { sequential: true });
  expect((await client.writeLock(KEY)).held).toBe(true);
});

/** Puts the entry with which an etcd client queues. */
async function queueAsEtcd(client) {
  const { id } = await client.grantLease(60_000);
  await client.put(`${KEY}/${id.toString(16)}`, "", { lease: id });
}

it("a barrier opens while an etcd client holds its key", async () => {
  const client = await open(await startNode());
  await queueAsEtcd(client);
  expect((await client.barrier(KEY, 1)).round).toBeGreaterThan(0);
});

it("a semaphore is rejected while an etcd client holds its key", async () => {
  const client = await open(await startNode());
  await queueAsEtcd(client);
  await expect(client.semaphore(KEY, 2)).rejects.toMatchObject(refusal);
});

it("a semaphore's waiter takes no permit beside an etcd client that queued behind it", async () => {
  const client = await open(await startNode());
  const permit = await client.semaphore(KEY, 1);
  let isWaiting = false;
  const waiter = client.semaphore(KEY, 1, { onWait: () => (isWaiting = true) });
  await eventually(() => isWaiting);
  await queueAsEtcd(client);
  await Promise.all([expect(waiter).rejects.toMatchObject(refusal), permit.release()]);
});

it("a semaphore can be resized while it is held, and each request keeps to its own number", async () => {
  const client = await open(await startNode());
  await client.semaphore(KEY, 1);
  expect(await client.trySemaphore(KEY, 2)).toBeDefined();
  expect([await client.trySemaphore(KEY, 1), await client.trySemaphore(KEY, 2)]).toEqual([
    undefined,
    undefined,
  ]);
});
