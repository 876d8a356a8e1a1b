import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { sleep } from "../../eventually.ts";
import { median } from "../statistics.ts";
import { GapMeter, lengthMs } from "../trials/gap-meter.ts";
import type { Figures, Measure } from "./figures.ts";
import type { Product } from "./products.ts";
import { compiled } from "./programs.ts";
import { elapsedMs } from "./store-client.ts";
import { StoreNode } from "./store-node.ts";

const SYNC_MS = 50;
/** Request interval: 25 requests of each kind per second. */
const EVERY_MS = 40;
const WARM_UP_MS = 4_000;
const MEASURED_MS = 10_000;
const STALL_MS = 3_000;
const STALLS = 3;
/** How long to write before and after a stall. */
const AROUND_STALL_MS = 1_500;
const VALUE = Buffer.alloc(64, "v");

/** Runs the cases with delayed syncs, on three nodes. */
export async function slowDiskCases(product: Product, measure: Measure): Promise<void> {
  await measure(["slow-disk"], () => withCluster(product, slowSyncs));
  await measure(["stalled-leader"], async () => {
    // Use a new cluster each time, because a system may avoid a node that has stalled before.
    const gapsMs: number[] = [];
    for (let i = 0; i < STALLS; i++) gapsMs.push(await withCluster(product, stallGapMs));
    return { stallGapMs: median(gapsMs) };
  });
}

type Cluster = readonly [leader: StoreNode, follower: StoreNode, follower: StoreNode];

async function withCluster<Result>(
  product: Product,
  use: (nodes: Cluster) => Promise<Result>,
): Promise<Result> {
  const shim = await compiled("slow-sync");
  await using a = await StoreNode.named("n1");
  await using b = await StoreNode.named("n2");
  await using c = await StoreNode.named("n3");
  const founders = [a.place, b.place, c.place];
  await Promise.all(
    [a, b, c].map((node) => {
      writeFileSync(controlOf(node), "");
      const serve = product.serve(node.place, { kind: "founded", founders });
      // Syncs through io_uring would not be delayed.
      return node.start(["env", "UV_USE_IO_URING=0", shim, controlOf(node), ...serve]);
    }),
  );
  if (await a.client.leads()) return await use([a, b, c]);
  if (await b.client.leads()) return await use([b, c, a]);
  if (await c.client.leads()) return await use([c, a, b]);
  throw new Error("the cluster has no leader");
}

function controlOf(node: StoreNode): string {
  return join(node.folder, "sync-delay");
}

function delaySyncs(node: StoreNode, eachMs: number, stallMs: number): void {
  writeFileSync(controlOf(node), Float64Array.of(eachMs, Date.now() + stallMs), { flag: "r+" });
}

async function slowSyncs(nodes: Cluster): Promise<Figures> {
  const [{ client }] = nodes;
  const lease = await client.grant();
  for (const node of nodes) delaySyncs(node, SYNC_MS, 0);
  const medianMs = async (offsetMs: number, call: () => Promise<unknown>): Promise<number> => {
    await sleep(offsetMs);
    const all = await paced(WARM_UP_MS + MEASURED_MS, () => elapsedMs(call));
    return median(all.slice(WARM_UP_MS / EVERY_MS));
  };
  const [slowPutMs, slowGetMs, slowKeepAliveMs] = await Promise.all([
    medianMs(0, () => client.put("/slow", VALUE)),
    medianMs(EVERY_MS / 3, () => client.range("/slow")),
    medianMs((2 * EVERY_MS) / 3, () => client.keepAlive(lease)),
  ]);
  if (slowPutMs < SYNC_MS) throw new Error("puts were faster than a sync, so syncs were not delayed");
  return { slowPutMs, slowGetMs, slowKeepAliveMs };
}

async function stallGapMs([leader, { client }]: Cluster): Promise<number> {
  const meter = new GapMeter();
  const writing = paced(STALL_MS + 2 * AROUND_STALL_MS, () =>
    client.put("/stalled", VALUE, STALL_MS).then(
      () => meter.acknowledged(),
      () => undefined,
    ),
  );
  await sleep(AROUND_STALL_MS);
  meter.takeLongest();
  delaySyncs(leader, 0, STALL_MS);
  const endMs = Date.now() + STALL_MS;
  await writing;
  if (meter.last < endMs) throw new Error("writes did not resume after the stall");
  return lengthMs(meter.takeLongest());
}

/** Makes calls at a fixed rate, whether or not the earlier ones have ended. */
function paced<Result>(durationMs: number, call: () => Promise<Result>): Promise<Result[]> {
  return Promise.all(Array.from({ length: durationMs / EVERY_MS }, (_, i) => sleep(i * EVERY_MS).then(call)));
}
