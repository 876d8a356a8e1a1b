import { probeReadiness } from "#common/launcher/readiness";
import type { LocalCluster } from "../../cluster/local-cluster.ts";
import { eventually, sleep } from "../../eventually.ts";
import { measure } from "../comparison/measure.ts";
import { throughSdk } from "../drivers/quorate.ts";
import { forEach } from "../load/loop.ts";
import { QuorateSystem } from "../systems/quorate.ts";
import { settledBytes } from "../systems/usage.ts";
import { besideBaselines } from "./alone.ts";

/** Sizes of the two stores compared, in keys. */
const FEW = 10_000;
const MANY = { usual: 1_000_000, quick: 200_000 };
const VALUE = new Uint8Array(64).fill(0x76);
const FILL_IN_FLIGHT = 2_000;
const MEASURED = { size: 100, warmUpMs: 500, measuredMs: 2_000 } as const;
/** Milliseconds of latency measurement for each round: long enough to include full garbage collections. */
const TAIL_MS = 10_000;
const ROUNDS = { usual: 3, quick: 1 };

/** Compares the cost of a store of a million small keys with that of ten thousand. */
export const growth = besideBaselines(
  {
    title: "many keys of 64 B",
    figures: {
      keys: "keys",
      fewPerSecond: "puts/s with 10,000 keys",
      manyPerSecond: "with all",
      ratio: "ratio",
      p99Ms: "p99 ms with all",
      p999Ms: "p99.9 ms",
      bytesPerKey: "bytes per key",
      restartedBytesPerKey: "bytes per key after a restart",
      restartMs: "restart ms",
    },
    seconds: (quick) => (quick ? 45 : 140),
  },
  "the SDK, 100 puts in flight",
  async (found, quick, start) => {
    const [keys, rounds] = quick ? [MANY.quick, ROUNDS.quick] : [MANY.usual, ROUNDS.usual];
    await using few = await start();
    await using many = await start();
    if (!(few instanceof QuorateSystem && many instanceof QuorateSystem)) throw new Error("not Quorate");
    await fill(few.cluster, FEW);
    const { leader } = await many.status();
    const follower = (leader + 1) % many.cluster.size;
    const emptyBytes = await settledBytes(many.pids[follower] ?? 0);
    await fill(many.cluster, keys);
    const bytesOfKey = async (): Promise<number> =>
      ((await settledBytes(many.pids[follower] ?? 0)) - emptyBytes) / keys;
    found({ keys, bytesPerKey: await bytesOfKey() });
    for (let round = 0; round < rounds; round++) {
      const { perSecond: fewPerSecond } = await measure(few, throughSdk("put"), MEASURED);
      const { perSecond: manyPerSecond } = await measure(many, throughSdk("put"), MEASURED);
      found({ fewPerSecond, manyPerSecond, ratio: manyPerSecond / fewPerSecond });
    }
    const { p99Ms, p999Ms } = await measure(many, throughSdk("put"), {
      ...MEASURED,
      measuredMs: rounds * TAIL_MS,
    });
    found({ p99Ms, p999Ms });
    for (let round = 0; round < rounds; round++) {
      await many.cluster.kill(follower);
      found({ restartMs: await launched(many.cluster, follower) });
      await many.whole();
    }
    found({ restartedBytesPerKey: await bytesOfKey() });
  },
);

async function fill(cluster: LocalCluster, keys: number): Promise<void> {
  await using client = await cluster.connect();
  await forEach([...Array(keys).keys()], FILL_IN_FLIGHT, (key) =>
    client.put(`/bench/keys/${key % 1_000}/${key}`, VALUE),
  );
}

/**
 * Starts a node and returns the milliseconds until it is ready, meaning that it has a leader and has applied
 * all entries that it knows are committed.
 */
export async function launched(cluster: LocalCluster, index: number): Promise<number> {
  const revision = (await cluster.answer(await cluster.waitForLeader())).revision;
  const startedMs = performance.now();
  cluster.launch(index);
  const { httpPort } = cluster.node(index);
  await eventually(
    async () => {
      await sleep(10);
      const { isReady } = await probeReadiness(httpPort);
      return isReady && ((await cluster.tryStatus(index))?.revision ?? 0) >= revision;
    },
    "the node to be ready",
    120_000,
  );
  return performance.now() - startedMs;
}
