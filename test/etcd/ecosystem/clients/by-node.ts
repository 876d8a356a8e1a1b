import assert from "node:assert/strict";
import { once } from "node:events";
import { Etcd3, EtcdLockFailedError } from "etcd3";

/**
 * Exercises the npm package `etcd3` against these endpoints. Rejects if anything differs from its
 * documentation.
 */
export async function tryNodeClient(endpoints: readonly string[]): Promise<void> {
  const client = new Etcd3({ hosts: endpoints.map((endpoint) => `http://${endpoint}`) });
  try {
    await keysAndTransactions(client);
    await watches(client);
    await leasesAndLocks(client);
    await elections(client);
  } finally {
    client.close();
  }
}

async function keysAndTransactions(client: Etcd3): Promise<void> {
  await client.put("npm/a").value("1");
  await client.put("npm/b").value("2");
  assert.deepEqual(await client.getAll().prefix("npm/").strings(), { "npm/a": "1", "npm/b": "2" });
  const sorted = await client.getAll().prefix("npm/").sort("Key", "Descend").limit(1).keys();
  assert.deepEqual(sorted, ["npm/b"]);
  const { succeeded } = await client
    .if("npm/a", "Value", "==", "1")
    .then(client.put("npm/a").value("3"))
    .else(client.delete().key("npm/a"))
    .commit();
  assert.equal(succeeded, true);
  await client.stm().transact(async (tx) => {
    const [a, b] = [Number(await tx.get("npm/a")), Number(await tx.get("npm/b"))];
    await tx.put("npm/sum").value(a + b);
  });
  assert.equal(await client.get("npm/sum").number(), 5);
  await client.delete().prefix("npm/");
  assert.equal(await client.getAll().prefix("npm/").count(), 0);
}

async function watches(client: Etcd3): Promise<void> {
  const watcher = await client.watch().prefix("npm/watched/").create();
  const put = once(watcher, "put");
  await client.put("npm/watched/a").value("1");
  assert.equal(String((await put)[0].value), "1");
  const deleted = once(watcher, "delete");
  await client.delete().key("npm/watched/a");
  assert.equal(String((await deleted)[0].key), "npm/watched/a");
  await watcher.cancel();
}

async function leasesAndLocks(client: Etcd3): Promise<void> {
  const lease = client.lease(10);
  await lease.put("npm/leased").value("1");
  await lease.keepaliveOnce();
  await lease.revoke();
  assert.equal(await client.get("npm/leased").string(), null);
  await client.lock("npm/lock").do(async () => {
    await assert.rejects(client.lock("npm/lock").acquire(), EtcdLockFailedError);
  });
  await (await client.lock("npm/lock").acquire()).release();
}

async function elections(client: Etcd3): Promise<void> {
  const election = client.election("npm/election", 5);
  const first = await election.campaign("first").wait();
  const second = election.campaign("second");
  // `wait` misses an election that has already happened, which can be before `resign` resolves.
  const elected = second.wait();
  const observer = await election.observe();
  assert.equal(observer.leader(), "first");
  const changed = once(observer, "change");
  await first.proclaim("first, renamed");
  assert.equal((await changed)[0], "first, renamed");
  const next = once(observer, "change");
  await first.resign();
  await elected;
  assert.equal((await next)[0], "second");
  await observer.cancel();
  await second.resign();
}
