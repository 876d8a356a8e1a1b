import { expect, it } from "vitest";
import type { Quorate } from "#sdk";
import { eventually, sleep } from "../eventually.ts";
import { grow } from "./growth.ts";
import { LocalCluster } from "./local-cluster.ts";
import { SERVER } from "./server-run.ts";
import { before, restart } from "./upgrade.ts";

/** Interval between a client's puts. */
const PAUSE_MS = 25;

/** Issues sequential puts until `stopped`. Every put must succeed. */
class SteadyPuts {
  count = 0;
  failures: unknown[] = [];
  stopped = false;
  readonly ended: Promise<void>;

  constructor(client: Quorate, key: string) {
    this.ended = this.#run(client, key);
  }

  async #run(client: Quorate, key: string): Promise<void> {
    while (!this.stopped) {
      try {
        await client.put(key, String(this.count));
        this.count += 1;
      } catch (error) {
        this.failures.push(error);
      }
      await sleep(PAUSE_MS);
    }
  }
}

/**
 * Downgrades a node: in place or, if the older version cannot read its directory, as a new member. Returns
 * its index.
 */
async function goBack(cluster: LocalCluster, index: number, older: string): Promise<number> {
  expect(await cluster.shutDown(index)).toBe(0);
  cluster.program = older;
  cluster.launch(index);
  const refused = cluster.waitForEnd(index);
  const { httpPort, name } = cluster.node(index);
  await eventually(async () => {
    if (!cluster.isRunning(index)) return true;
    return await fetch(`http://127.0.0.1:${httpPort}/readyz`).then(
      ({ ok }) => ok,
      () => false,
    );
  }, `${name} to serve or to end`);
  if (cluster.isRunning(index)) return index;
  expect(await refused).toBe(2);
  await using operator = await cluster.connect({ session: false, requestTimeoutMs: 20_000 });
  await operator.removeMember(name);
  return await grow(cluster, operator);
}

// When testing an upgrade, the first node is also rolled back once while the cluster runs mixed versions.
it("restarts three nodes one by one under steady puts, as docs/operations.md says, and no request fails", async () => {
  await using cluster = await LocalCluster.start({ program: before });
  const clients = await Promise.all(
    Array.from({ length: 6 }, () => cluster.connect({ requestTimeoutMs: 30_000 })),
  );
  const puts = clients.map((client, at) => new SteadyPuts(client, `/steady/${at}`));
  const morePuts = (): Promise<unknown> => {
    const wanted = puts.map(({ count }) => count + 3);
    return eventually(() => puts.every(({ count }, at) => count >= wanted[at]), "every client to put");
  };
  try {
    await morePuts();
    const leader = await cluster.waitForLeader();
    let first = (leader + 1) % 3;
    if (before !== SERVER) {
      await restart(cluster, first, SERVER);
      first = await goBack(cluster, first, before);
    }
    for (const index of [first, (leader + 2) % 3, leader]) await restart(cluster, index, SERVER);
    await morePuts();
  } finally {
    for (const each of puts) each.stopped = true;
    await Promise.all(puts.map(({ ended }) => ended));
  }
  expect(puts.flatMap(({ failures }) => failures)).toEqual([]);
  for (const [at, client] of clients.entries()) {
    expect((await client.get(`/steady/${at}`))?.text()).toBe(String((puts[at]?.count ?? 0) - 1));
  }
  await cluster.waitForAgreement();
  await Promise.all(clients.map((client) => client.close()));
});
