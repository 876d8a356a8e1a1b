import type { Compare, KeyRange, Range, Txn } from "../command.ts";
import { subtreeEnd, subtreeStart } from "../keys/key.ts";
import type { Mvcc } from "../keys/mvcc.ts";

/**
 * Returns an upper bound on the keys visited by a transaction's comparisons and reads, in both branches.
 * Every node must visit them before it can apply anything else. The estimate is cheap, and may stop counting
 * above `max`.
 */
export function reachOf(mvcc: Mvcc, txn: Txn, max: number): number {
  let keys = 0;
  for (const compare of txn.compares) keys += reachOfCompare(mvcc, compare);
  for (const operation of [...txn.then, ...txn.otherwise]) {
    if (keys > max) break;
    if (operation.kind === "txn") keys += reachOf(mvcc, operation, max - keys);
    else if (operation.kind === "range") keys += reachOfRange(mvcc, operation, max - keys);
  }
  return keys;
}

function reachOfCompare(mvcc: Mvcc, { key, end, subtree, relation, target }: Compare): number {
  const all = subtree
    ? mvcc.live.count(subtreeStart(key), subtreeEnd(key))
    : keysBetween(mvcc, { key, end }, 0);
  // Only a missing key has a version or revision of 0, so such a compare fails at the first key.
  const isOfCounter = target.kind !== "value" && target.kind !== "lease";
  const requiresNoKey = isOfCounter && target.number === 0 && relation === "equal";
  return requiresNoKey ? Math.min(all, 1) : all;
}

function keysBetween(mvcc: Mvcc, { key, end }: KeyRange, revision: number): number {
  if (end === undefined) return 0;
  // A read at a past revision also visits keys that are deleted now, and counts past its limit.
  return mvcc.live.count(key, end) + (revision === 0 ? 0 : mvcc.deleted.count(key, end));
}

function reachOfRange(mvcc: Mvcc, range: Range, max: number): number {
  const { revision, limit, childrenOf } = range;
  const all = keysBetween(mvcc, range, revision);
  if (revision !== 0) return all;
  return childrenOf === undefined
    ? Math.min(all, limit || all)
    : reachOfChildren(mvcc, range, childrenOf, max);
}

/** Counts the children that fit in a page, and all keys below them, since the read counts their children. */
function reachOfChildren(
  { live }: Mvcc,
  { key: from, end = "", limit }: Range,
  directory: string,
  max: number,
): number {
  let keys = 0;
  let key = live.ceiling(from);
  // A child that is both a key and a directory takes two iterations.
  for (let steps = 0; key !== undefined && key < end && keys <= max; steps += 1) {
    if (limit !== 0 && steps >= 2 * limit) break;
    const slash = key.indexOf("/", directory.length);
    const next = slash < 0 ? `${key}\0` : subtreeEnd(key.slice(0, slash));
    keys += live.count(key, next);
    key = live.ceiling(next);
  }
  return keys;
}
