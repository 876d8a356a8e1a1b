import { join } from "node:path";
import { sleep } from "../../eventually.ts";
import { anonymousBytes, endedChildrenSeconds, processorSeconds } from "../systems/usage.ts";
import { coldReads } from "./cold-reads.ts";
import type { Figures, Measure } from "./figures.ts";
import { checkObjects, fillAndChurn, OBJECTS_PER_MB, SMALL_KEY } from "./objects.ts";
import type { Product } from "./products.ts";
import { run } from "./programs.ts";
import { elapsedMs } from "./store-client.ts";
import { StoreNode } from "./store-node.ts";

const MIB = 1_048_576;
const SAMPLE_MS = 50;
/** How long to wait for background work to finish after loading data or starting a node. */
const SETTLE_MS = 1_000;

/** The size of the large store, and the number of puts per request used to fill it. */
export interface Filling {
  readonly megabytes: number;
  readonly batch: number;
}

/** Fills one node once, restarts it, and runs the cases that need a large store. */
export async function largeStoreCases(
  product: Product,
  { megabytes, batch }: Filling,
  measure: Measure,
): Promise<void> {
  const objects = Math.ceil(megabytes * OBJECTS_PER_MB);
  await using node = await StoreNode.named("n1");
  let isFilled = false;
  await measure(["memory", "restart", "backup", "cold-reads", "new-member"], async () => {
    const found = await fillAndRestart(product, node, objects, batch);
    isFilled = true;
    return found;
  });
  if (!isFilled) return;
  await measure(["backup"], () => backUpAndRestore(product, node, objects));
  await measure(["new-member"], () => newMember(product, node, objects));
  // Run this case last, because it evicts the page cache that the others rely on.
  await measure(["cold-reads"], () => coldReads(node, join(node.place.dir, product.database), objects));
}

async function fillAndRestart(
  product: Product,
  node: StoreNode,
  objects: number,
  batch: number,
): Promise<Figures> {
  const serve = product.serve(node.place, { kind: "founded", founders: [node.place] });
  await node.start(serve);
  const churn = fillAndChurn(node.client, objects, batch).then(() => sleep(SETTLE_MS));
  const peakMiB = await peakMiBDuring(churn, [node]);
  await node.stop("SIGTERM");
  const restartSeconds = (await elapsedMs(() => node.start(serve))) / 1_000;
  const restartCpuSeconds = processorSeconds([node.pid]);
  await sleep(SETTLE_MS);
  const startedMiB = anonymousBytes(node.pid) / MIB;
  await checkObjects(node.client, objects);
  return { peakMiB, startedMiB, restartSeconds, restartCpuSeconds };
}

async function backUpAndRestore(product: Product, node: StoreNode, objects: number): Promise<Figures> {
  await using restored = await StoreNode.named("restored");
  const file = join(restored.folder, "backup");
  const backupCpuSeconds = await cpuSeconds([node.pid], async () => {
    await run(product.backUp(node.place, file));
    await sleep(SETTLE_MS);
  });
  const restoreCpuSeconds = await cpuSeconds([], () => run(product.restore(file, restored.place)));
  await restored.start(product.serve(restored.place, { kind: "restored" }));
  await checkObjects(restored.client, objects);
  return { backupCpuSeconds, restoreCpuSeconds };
}

async function newMember(product: Product, node: StoreNode, objects: number): Promise<Figures> {
  await using learner = await StoreNode.named("n2");
  let memberPeakMiB = 0;
  const others = await cpuSeconds([node.pid], async () => {
    await run(product.addLearner(node.place, learner.place));
    const caughtUp = learner.start(
      product.serve(learner.place, { kind: "joined", member: node.place }),
      async (client) => (await client.range(SMALL_KEY, { serializable: true })).kvs.length === 1,
    );
    memberPeakMiB = await peakMiBDuring(caughtUp, [node, learner]);
  });
  const memberCpuSeconds = others + processorSeconds([learner.pid]);
  await checkObjects(learner.client, objects);
  return { memberCpuSeconds, memberPeakMiB };
}

/** Returns the CPU time that the servers use during `work`, plus that of any commands that `work` runs. */
async function cpuSeconds(pids: readonly number[], work: () => Promise<unknown>): Promise<number> {
  const used = (): number => processorSeconds(pids) + endedChildrenSeconds();
  const before = used();
  await work();
  return used() - before;
}

/**
 * The peak anonymous memory of any node. It is sampled, because the kernel's own peak includes mapped files.
 */
export async function peakMiBDuring(work: Promise<void>, nodes: readonly StoreNode[]): Promise<number> {
  const ended = work.then(() => true);
  let peak = 0;
  for (let isOver = false; !isOver;) {
    isOver = await Promise.race([ended, sleep(SAMPLE_MS).then(() => false)]);
    peak = Math.max(peak, ...nodes.map(({ pid }) => anonymousBytes(pid)));
  }
  return peak / MIB;
}
