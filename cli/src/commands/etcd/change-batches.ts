import { TXN_BYTES_MAX, TXN_OPS_MAX } from "../keys/bounds.ts";
import type { EtcdChange } from "./etcd-watch.ts";

/** The encoding overhead of one change in bytes, which counts towards etcd's request size limit. */
const FRAMING_BYTES = 32;
/** The number of bytes reserved in each request for its header and the caller's extra operations. */
const RESERVED_BYTES = 8_192;

/**
 * Groups changes into as few transactions as the limits allow. A transaction includes only the last change to
 * each key. Changes of one revision stay together if they fit. `partsFree` is the number of operations
 * reserved for the caller in each transaction.
 */
export function changeBatches(changes: readonly EtcdChange[], partsFree = 0): EtcdChange[][] {
  const batches: EtcdChange[][] = [];
  let batch = new Map<string, EtcdChange>();
  let bytes = 0;
  const next = (): void => {
    if (batch.size > 0) batches.push([...batch.values()]);
    batch = new Map();
    bytes = 0;
  };
  const fits = (some: readonly EtcdChange[]): boolean =>
    batch.size + some.length <= TXN_OPS_MAX - partsFree &&
    bytes + bytesOf(some) <= TXN_BYTES_MAX - RESERVED_BYTES;
  for (const together of byRevision(changes)) {
    if (!fits(together)) next();
    for (const change of together) {
      if (!fits([change])) next();
      batch.set(Buffer.from(change.key).toString("latin1"), change);
      bytes += bytesOf([change]);
    }
  }
  next();
  return batches;
}

function byRevision(changes: readonly EtcdChange[]): EtcdChange[][] {
  const groups: EtcdChange[][] = [];
  for (const change of changes) {
    const last = groups.at(-1);
    if (last?.[0]?.revision === change.revision) last.push(change);
    else groups.push([change]);
  }
  return groups;
}

/** The size of changes in a request, in bytes. */
export function bytesOf(changes: readonly EtcdChange[]): number {
  return changes.reduce((sum, { key, value }) => sum + FRAMING_BYTES + key.length + (value?.length ?? 0), 0);
}
