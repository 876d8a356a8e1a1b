import type { Quorate } from "@quorate/sdk";
import { expect, it } from "vitest";
import { eventually, sleep } from "./eventually.js";
import { grow } from "./growth.js";
import { LocalCluster } from "./local-cluster.js";
import { waitForReadiness } from "./readiness.js";
import { SERVER } from "./server-run.js";

/** Milliseconds between two puts of a client. */
const PAUSE_MS = 25;

/** Puts one after the other, each of which must succeed, until `stopped`. */
class SteadyPuts {
  count = 0;
  failures: unknown[] = [];
  slowestMs = 0;
  stopped = false;
  readonly ended: Promise<void>;

  constructor(client: Quorate, key: string) {
    this.ended = this.#run(client, key);
  }

  async #run(client: Quorate, key: string): Promise<void> {
    while (!this.stopped) {
      const beganMs = performance.now();
      try {
        await client.put(key, String(this.count));
        this.count += 1;
      } catch (error) {
        this.failures.push(error);
      }
      this.slowestMs = Math.max(this.slowestMs, performance.now() - beganMs);
      await sleep(PAUSE_MS);
    }
  }
}

/**
 * Takes a node back to an older version: on its directory or, if that version cannot read it, as a new
 * member. Returns its index.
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

// QUORATE_UPGRADE_FROM names the main.js of an older server: then each restart is an upgrade to this one, and
// the first node goes back to the older version once, while versions are mixed.
it("restarts three nodes one by one under steady puts, as docs/operations.md says, and no request fails", async () => {
  const before = process.env.QUORATE_UPGRADE_FROM ?? SERVER;
  await using cluster = await LocalCluster.start({ program: before });
  const clients = await Promise.all(
    Array.from({ length: 6 }, () => cluster.connect({ requestTimeoutMs: 30_000 })),
  );
  const puts = clients.map((client, at) => new SteadyPuts(client, `/steady/${at}`));
  const restart = async (index: number, program: string): Promise<void> => {
    expect(await cluster.shutDown(index)).toBe(0);
    cluster.program = program;
    cluster.launch(index);
    await waitForReadiness(cluster, index);
  };
  try {
    await sleep(500);
    const leader = await cluster.waitForLeader();
    let first = (leader + 1) % 3;
    if (before !== SERVER) {
      await restart(first, SERVER);
      first = await goBack(cluster, first, before);
    }
    for (const index of [first, (leader + 2) % 3, leader]) await restart(index, SERVER);
    await sleep(500);
  } finally {
    for (const each of puts) each.stopped = true;
    await Promise.all(puts.map(({ ended }) => ended));
  }
  const count = puts.reduce((sum, each) => sum + each.count, 0);
  const slowestMs = Math.round(Math.max(...puts.map((each) => each.slowestMs)));
  console.log(`rolling restart: ${count} puts, the slowest took ${slowestMs} ms`);
  expect(puts.flatMap(({ failures }) => failures)).toEqual([]);
  for (const [at, client] of clients.entries()) {
    expect((await client.get(`/steady/${at}`))?.text()).toBe(String((puts[at]?.count ?? 0) - 1));
  }
  await cluster.waitForAgreement();
  await Promise.all(clients.map((client) => client.close()));
});
