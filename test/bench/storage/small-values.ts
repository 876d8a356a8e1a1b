import { randomBytes } from "node:crypto";
import { forEach } from "../load/loop.ts";
import type { Measure } from "./figures.ts";
import { peakMiBDuring } from "./large-store.ts";
import { objectKey } from "./objects.ts";
import type { Product } from "./products.ts";
import { StoreNode } from "./store-node.ts";

const KEYS_PER_TRANSACTION = 100;
const IN_FLIGHT = 8;

/**
 * Measures memory usage with values small enough for Quorate to keep in memory. The sizing formula is based
 * on these results.
 */
export function smallValueCases(product: Product, measure: Measure): Promise<void> {
  return measure(["sizing"], async () => ({
    manyKeysMiB: await peakMiB(product, 1_000_000, 8),
    inlineValuesMiB: await peakMiB(product, 250_000, 1_000),
  }));
}

/** Returns a node's peak memory usage across filling and restarting it. */
async function peakMiB(product: Product, keys: number, valueBytes: number): Promise<number> {
  await using node = await StoreNode.named("n1");
  const serve = product.serve(node.place, { kind: "founded", founders: [node.place] });
  await node.start(serve);
  const firsts = Array.from({ length: keys / KEYS_PER_TRANSACTION }, (_, i) => i * KEYS_PER_TRANSACTION);
  const filled = forEach(firsts, IN_FLIGHT, (first) => {
    const names = Array.from({ length: KEYS_PER_TRANSACTION }, (_, i) => objectKey(first + i));
    const value = randomBytes(valueBytes);
    return node.client.putAll(names.map((name) => [name, value]));
  });
  const filling = await peakMiBDuring(filled, [node]);
  await node.stop("SIGTERM");
  return Math.max(filling, await peakMiBDuring(node.start(serve), [node]));
}
