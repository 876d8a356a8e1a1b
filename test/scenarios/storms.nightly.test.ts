import { expect, it } from "vitest";
import { scenario } from "../simulator/scripts/scenario.js";

// Reconnect storms on nodes, or a proxy, that are short of CPU time. Nothing is promised for them but safety,
// and service once the shortage ends. test/simulator/README.md has the counts that these tests print.

const HOLDERS = 100;
const SLOW_NODE_CORES = 0.08;
const SLOW_PROXY_CORES = 0.15;
/** A node's start takes 0.4 s of CPU time, for which it gets a quarter of a core. */
const START_MS = 1_600;
const OBSERVED_MS = 40_000;

/** Starts clients that each hold a lock and watch a key, and lets them open their spare connections. */
async function holders({ connect, advance }, options = {}) {
  const fleet = [];
  for (let i = 0; i < HOLDERS; i++) {
    const client = await connect({ onStateChange: () => undefined, ...options });
    const key = `/keys/${i}`;
    const watch = client.observe(key, { unservedTimeoutMs: Number.POSITIVE_INFINITY });
    fleet.push({ client, key, watch, lock: await client.lock(`/locks/${i}`) });
  }
  await advance(12_000);
  return fleet;
}

const lostLocks = (fleet) => fleet.filter(({ lock }) => lock.signal.aborted).length;

/** Lets each client read and write until that succeeds, and counts until all have seen their write. */
async function recovery({ cluster, countTraffic, advance, until, now }, fleet) {
  const [traffic, beganMs] = [countTraffic(), now()];
  for (const { client, key } of fleet) {
    void client.run(async (quorate, sleep) => {
      const attempt = () => quorate.get(key).then(() => quorate.put(key, ""));
      while (!(await attempt().catch(() => undefined))) await sleep(1_000);
    });
  }
  const unserved = () => fleet.filter(({ watch }) => watch.revision === 0).length;
  while (unserved() > 0 && now() - beganMs < OBSERVED_MS) await advance(100);
  const seconds = Math.round((now() - beganMs) / 100) / 10;
  const counts = { seconds, unserved: unserved(), lostLocks: lostLocks(fleet), ...traffic() };
  console.info(JSON.stringify(counts));
  cluster.limitCpu(Number.POSITIVE_INFINITY);
  await until(() => unserved() === 0);
  return counts;
}

async function afterLeadersDeath(cores: number) {
  let counts = {};
  await scenario(async (scene) => {
    const fleet = await holders(scene);
    scene.cluster.limitCpu(cores);
    scene.cluster.kill(scene.cluster.leader);
    counts = await recovery(scene, fleet);
  });
  return counts;
}

it("after the leader's death, slow nodes get at least five times as many requests as fast ones", async () => {
  const [fast, slow] = [await afterLeadersDeath(1), await afterLeadersDeath(SLOW_NODE_CORES)];
  expect(fast).toMatchObject({ unserved: 0, lostLocks: 0 });
  expect(slow.requests).toBeGreaterThanOrEqual(5 * fast.requests);
});

it("all clients are served in the end after slow nodes have restarted", () =>
  scenario(async (scene) => {
    const { cluster, advance } = scene;
    const fleet = await holders(scene);
    cluster.limitCpu(SLOW_NODE_CORES);
    cluster.kill(cluster.names);
    await advance(START_MS);
    cluster.start(cluster.names);
    await recovery(scene, fleet);
  }));

it("all clients are served in the end after two nodes have hung behind a busy nginx that hides its name", () =>
  scenario(async (scene) => {
    const { cluster, advance, until, now, proxy, countTraffic } = scene;
    proxy().hidesName = true;
    const fleet = await holders(scene, { path: "proxyPorts", followLeader: false });
    let failedPuts = 0;
    for (const holder of fleet) {
      void holder.client.run(async (quorate, sleep) => {
        for (;;) {
          await sleep(holder.client.process.random.between(1_000, 3_000));
          if (await quorate.put(holder.key, "").catch(() => undefined)) holder.servedMs = now();
          else failedPuts += 1;
        }
      });
    }
    proxy().process.cores = SLOW_PROXY_CORES;
    await advance(10_000);
    expect([lostLocks(fleet), failedPuts], "without a fault").toEqual([0, 0]);

    const traffic = countTraffic();
    for (const name of cluster.names.slice(0, 2)) {
      const thaw = cluster.freeze(name);
      await advance(8_000);
      thaw();
      await advance(6_000);
    }
    console.info(JSON.stringify({ lostLocks: lostLocks(fleet), failedPuts, ...traffic() }));
    const endedMs = now();
    proxy().process.cores = Number.POSITIVE_INFINITY;
    await until(() => fleet.every(({ servedMs }) => servedMs > endedMs));
  }));
