import { PARTS_MAX, TXN_BYTES_MAX } from "../keys/bounds.js";
import type { EtcdChange } from "./etcd-watch.js";

/** Bytes that a change takes in a request besides its key and value. etcd's limit includes them. */
const FRAMING_BYTES = 32;
/** Bytes of a request that are left for its header, and for the operations that the caller adds. */
const RESERVED_BYTES = 8_192;

/**
 * Groups changes into as few transactions as their limits allow, each with the last change of a key. What was
 * changed at one revision stays together where it fits. `partsFree`: operations that the caller adds to each.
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
    batch.size + some.length <= PARTS_MAX - partsFree &&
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
