import assert from "node:assert/strict";
import { join } from "node:path";
import type { Quorate } from "#sdk";
import { LocalCluster } from "../../cluster/local-cluster.ts";
import { waitForReadiness } from "../../cluster/readiness.ts";
import { eventuallyPasses } from "../../eventually.ts";
import { sdkOf, serverOf } from "../checkout.ts";
import { needsUpgrade } from "./comparison.ts";
import { type Checkouts, collect, runCli, timeouts } from "./pairing.ts";

/** Takes each kind of lock below a directory. */
function acquisitions(client: Quorate, directory: string) {
  return [
    () => client.lock(`${directory}/mutex`),
    () => client.writeLock(`${directory}/write`),
    () => client.readLock(`${directory}/read`),
    () => client.semaphore(`${directory}/permit`, 1),
    () => client.campaign(`${directory}/election`, "name"),
    () => client.lockAll([`${directory}/a`, `${directory}/b`]),
  ];
}

/** Each of the new SDK's locks either works, or asks for the upgrade. Neither leaves an entry. */
async function tryLocks(client: Quorate): Promise<void> {
  for (const acquire of acquisitions(client, "/new")) {
    await acquire().then(
      (lock) => lock[Symbol.asyncDispose](),
      (error: unknown) => assert(needsUpgrade(String(error)), String(error)),
    );
  }
  await eventuallyPasses(async () => assert.deepEqual(await collect(client.walk("/new")), []));
}

/** Throws a command's failure, unless `doctor` has only warned of the unfinished upgrade. */
function unlessAboutLevels(error: unknown): void {
  if (!/older feature level.*: 0 errors, 1 warning\n/s.test(Object(error).stdout ?? "")) throw error;
}

/**
 * Upgrades three nodes one by one, while the old SDK holds each kind of lock. Before and after each, the new
 * command line must be able to inspect the cluster and back it up. Returns what failed.
 */
export async function problemsOfUpgrade(checkouts: Checkouts): Promise<string[]> {
  const problems: string[] = [];
  const [oldSdk, newSdk] = await Promise.all([sdkOf(checkouts.old), sdkOf(checkouts.new)]);
  await using cluster = await LocalCluster.start({ program: serverOf(checkouts.old), defaultTimeouts: true });
  await using holder = await oldSdk.connect(cluster.endpoints, timeouts);
  const locks = await Promise.all(acquisitions(holder, "/old").map((acquire) => acquire()));
  cluster.program = serverOf(checkouts.new);
  for (let upgraded = 0; upgraded <= cluster.size; upgraded++) {
    if (upgraded > 0) {
      await cluster.shutDown(upgraded - 1);
      cluster.launch(upgraded - 1);
      await waitForReadiness(cluster, upgraded - 1);
    }
    const check = (name: string, done: Promise<unknown>): Promise<unknown> =>
      done.catch((error: unknown) =>
        problems.push(`${upgraded} new nodes, ${name}: ${error}${Object(error).stdout ?? ""}`),
      );
    const backup = ["backup", "create", join(cluster.dir, `backup-${upgraded}`)];
    for (const args of [["status"], ["member", "list"], ["doctor"], backup]) {
      await check(args.join(" "), runCli(checkouts.new, cluster, args).catch(unlessAboutLevels));
    }
    for (const fence of locks) await check("a write of the holder", holder.put("/data", "", { fence }));
    for (const endpoint of cluster.endpoints) {
      await using client = await newSdk.connect([endpoint], { ...timeouts, followLeader: false });
      await check(`the new SDK's locks on ${endpoint}`, tryLocks(client));
    }
  }
  await using successor = await newSdk.connect(cluster.endpoints, timeouts);
  const waits = Promise.all(acquisitions(successor, "/old").map((acquire) => acquire()));
  if (locks.some(({ held }) => !held)) problems.push("the old SDK has lost a lock");
  await Promise.all([waits, ...locks.map((lock) => lock[Symbol.asyncDispose]())]).catch((error: unknown) =>
    problems.push(`the hand-over to the new SDK: ${error}`),
  );
  return problems;
}
