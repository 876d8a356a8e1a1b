import { TXN_BYTES_MAX, TXN_OPS_MAX } from "./bounds.ts";
import type { ExportedKey } from "./exported-key.ts";

/** The size of a key and its value, as it counts towards the limits of a batch. */
export function keyBytes({ key, value }: Pick<ExportedKey, "key" | "value">): number {
  return key.length + value.length;
}

/**
 * Groups keys into as few batches as a transaction's limits allow. A repeated key starts a new batch, so that
 * its last value wins.
 */
export async function* splitIntoBatches<Key extends Pick<ExportedKey, "key" | "value">>(
  keys: AsyncIterable<Key> | Iterable<Key>,
): AsyncGenerator<Key[]> {
  let batch: Key[] = [];
  let bytes = 0;
  const inBatch = new Set<string>();
  for await (const key of keys) {
    const size = keyBytes(key);
    const isFull = batch.length === TXN_OPS_MAX || (batch.length > 0 && bytes + size > TXN_BYTES_MAX);
    if (isFull || inBatch.has(key.key)) {
      yield batch;
      batch = [];
      bytes = 0;
      inBatch.clear();
    }
    inBatch.add(key.key);
    batch.push(key);
    bytes += size;
  }
  if (batch.length > 0) yield batch;
}
