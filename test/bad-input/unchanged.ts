import { expect } from "vitest";
import { LocalCluster, type LocalClusterOptions } from "../cluster/local-cluster.ts";
import { eventually } from "../eventually.ts";

/**
 * Starts a cluster, and waits until it has committed its member details, limits and history ID. After that,
 * only clients change its state.
 */
export async function startQuietCluster(options: LocalClusterOptions = {}): Promise<LocalCluster> {
  const cluster = await LocalCluster.start(options);
  await using client = await cluster.connect({ session: false });
  await eventually(
    async () => (await client.members()).every(({ clientEndpoint }) => clientEndpoint !== ""),
    "all members to be known",
  );
  await eventually(async () => (await client.stat("/")).spaceBytesMax !== 0, "the limits to be agreed");
  await eventually(async () => {
    const statuses = await Promise.all(cluster.endpoints.map((endpoint) => client.status(endpoint)));
    return statuses.every(({ historyId }) => historyId !== undefined);
  }, "the history to have an id");
  return cluster;
}

/** The state hash and store revision, which invalid input must leave unchanged. */
interface State {
  readonly hash: string;
  readonly revision: number;
}

async function stateOf(cluster: LocalCluster): Promise<State> {
  const hash = await cluster.waitForAgreement();
  return { hash, revision: (await cluster.answer(0)).revision };
}

/** Runs an action, and checks that it changes no node's state. */
export async function changesNothing(cluster: LocalCluster, act: () => Promise<unknown>): Promise<void> {
  const before = await stateOf(cluster);
  await act();
  expect(await stateOf(cluster)).toEqual(before);
}

async function dataOf(cluster: LocalCluster): Promise<object> {
  await cluster.waitForAgreement();
  const { revision, compactedRevision, keyCount, leaseCount } = await cluster.answer(0);
  await using client = await cluster.connect({ session: false });
  const leases = (await client.saveLeases()).map(({ id, ttlMs }) => ({ id, ttlMs }));
  const [space, quotas, members] = await Promise.all([
    client.stat("/"),
    client.quota.list(),
    client.members(),
  ]);
  return { revision, compactedRevision, keyCount, leaseCount, leases, space, quotas, members };
}

/**
 * Like {@link changesNothing}, for requests that are rejected only when their log entry is applied. Every entry
 * advances the cluster's elapsed time, which is part of the state hash.
 */
export async function changesNoData(cluster: LocalCluster, act: () => Promise<unknown>): Promise<void> {
  const before = await dataOf(cluster);
  await act();
  expect(await dataOf(cluster)).toEqual(before);
}

/** Checks that all nodes are running, ready and consistent, and that the cluster accepts a write. */
export async function expectHealthy(cluster: LocalCluster): Promise<void> {
  for (let i = 0; i < cluster.size; i++) {
    expect(cluster.isRunning(i)).toBe(true);
    const ready = `http://127.0.0.1:${cluster.node(i).httpPort}/readyz`;
    // After a stall, the node needs time to catch up.
    await eventually(async () => (await fetch(ready)).ok, `node ${i} to be ready`);
  }
  await using client = await cluster.connect({ session: false });
  await client.put("/healthy", String(cluster.size));
  expect((await client.get("/healthy"))?.text()).toBe(String(cluster.size));
  await cluster.waitForAgreement();
}
