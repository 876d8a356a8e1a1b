import type { LocalCluster } from "../cluster/local-cluster.ts";
import { waitForReadiness } from "../cluster/readiness.ts";
import { sleep } from "../eventually.ts";

/** Injects a fault for `forMs`, and resolves once it is healed. */
export type Fault = (cluster: LocalCluster, forMs: number) => Promise<void>;

/** Readiness timeout in milliseconds, long enough that only a permanently broken node fails. */
const READY_MAX_MS = 60_000;

/** Returns the node indexes, leader first. */
async function byRank(cluster: LocalCluster): Promise<number[]> {
  const leader = await cluster.waitForLeader();
  return [leader, ...[0, 1, 2].filter((index) => index !== leader)];
}

async function kill(cluster: LocalCluster, nodes: readonly number[], forMs: number): Promise<void> {
  await Promise.all(nodes.map((index) => cluster.kill(index)));
  await sleep(forMs);
  for (const index of nodes) cluster.launch(index);
}

async function freeze(cluster: LocalCluster, nodes: readonly number[], forMs: number): Promise<void> {
  for (const index of nodes) cluster.signal(index, "SIGSTOP");
  await sleep(forMs);
  for (const index of nodes) cluster.signal(index, "SIGCONT");
}

async function cutOff(cluster: LocalCluster, forMs: number): Promise<void> {
  const [leader = 0, ...others] = await byRank(cluster);
  const links = others.flatMap((index) => [cluster.proxy(leader, index), cluster.proxy(index, leader)]);
  for (const link of links) link.cut();
  await sleep(forMs);
  for (const link of links) link.open();
}

/** Restarts each node in turn, the leader last, following docs/operations.md. */
async function upgrade(cluster: LocalCluster): Promise<void> {
  for (const index of (await byRank(cluster)).reverse()) {
    await cluster.shutDown(index);
    cluster.launch(index);
    await waitForReadiness(cluster, index, READY_MAX_MS);
  }
}

/** The faults for a three-node cluster, by name. */
export const faults = {
  "leader killed": async (cluster, forMs) => kill(cluster, (await byRank(cluster)).slice(0, 1), forMs),
  "two killed": async (cluster, forMs) => kill(cluster, (await byRank(cluster)).slice(0, 2), forMs),
  "leader frozen": async (cluster, forMs) => freeze(cluster, (await byRank(cluster)).slice(0, 1), forMs),
  "all frozen": (cluster, forMs) => freeze(cluster, [0, 1, 2], forMs),
  "leader cut off": cutOff,
  upgrade,
} satisfies Readonly<Record<string, Fault>>;

export type FaultName = keyof typeof faults;
