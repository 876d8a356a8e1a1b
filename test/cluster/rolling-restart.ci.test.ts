import type { Quorate } from "@quorate/sdk";
import { expect, it } from "vitest";
import { eventually, sleep } from "../eventually.js";
import { grow } from "./growth.js";
import { LocalCluster } from "./local-cluster.js";
import { waitForReadiness } from "./readiness.js";
import { SERVER } from "./server-run.js";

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

async function restart(cluster: LocalCluster, index: number, program: string): Promise<void> {
  expect(await cluster.shutDown(index)).toBe(0);
  cluster.program = program;
  cluster.launch(index);
  await waitForReadiness(cluster, index);
}

/**
 * If QUORATE_UPGRADE_FROM is the path of an older server's main.js, each restart upgrades a node to the
 * current version.
 */
const before = process.env.QUORATE_UPGRADE_FROM ?? SERVER;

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

it("transfers snapshots with large values to an upgraded node, and from that node to an older one", async () => {
  await using cluster = await LocalCluster.start({
    program: before,
    flags: ["--log-entries-kept", "100"],
    defaultTimeouts: true,
  });
  await using client = await cluster.connect({ requestTimeoutMs: 30_000, sessionTtlMs: 60_000 });
  const written = new Map<string, string>();
  const catchUp = async (absent: number, program: string, leader: number): Promise<void> => {
    if ((await cluster.waitForLeader()) !== leader)
      await client.transferLeadership(cluster.node(leader).name);
    await cluster.kill(absent);
    const { appliedIndex } = await cluster.answer(leader);
    for (let i = 0; i < 300; i++) {
      const [key, value] = [`/large/${absent}/${i % 200}`, `${i},`.repeat(1_000)];
      await client.put(key, value);
      written.set(key, value);
    }
    const isCut = async (): Promise<boolean> =>
      (await cluster.answer(leader)).logFirstIndex > appliedIndex + 50;
    await eventually(isCut, "the leader to cut its log");
    cluster.program = program;
    cluster.launch(absent);
    await eventually(
      () => cluster.log(absent).includes("installed a snapshot"),
      "a snapshot to be installed",
    );
    await cluster.waitForAgreement();
  };
  await catchUp(0, SERVER, 2);
  await catchUp(1, before, 0);
  // Restart each node again after the upgrade, to check that it can load the state that the upgraded cluster
  // wrote.
  for (const index of before === SERVER ? [1, 2, 0] : [1, 2, 0, 1, 2]) {
    await restart(cluster, index, SERVER);
    await using local = await cluster.connectTo(index, { requestTimeoutMs: 30_000 });
    const keys = [...written.keys()];
    const entries = await Promise.all(keys.map((key) => local.get(key, { consistency: "serializable" })));
    expect(entries.map((entry) => entry?.text())).toEqual([...written.values()]);
  }
  await cluster.waitForAgreement();
});
