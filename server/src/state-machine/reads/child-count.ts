import { type Key, subtreeEnd, subtreeStart } from "../keys/key.ts";
import { cursorAt } from "../keys/key-cursor.ts";
import type { Mvcc } from "../keys/mvcc.ts";

/** The result of counting one batch of a key's children. */
export interface ChildCount {
  /** The number of direct children found in this batch. */
  readonly children: number;
  /** How many keys were visited. */
  readonly visits: number;
  /** The key at which the next batch starts; undefined at the end. */
  readonly next: Key | undefined;
}

/**
 * Counts the direct children of `parent` at a readable revision, visiting at most `visitsMax` keys. Can
 * resume where a previous call stopped.
 */
export function countChildren(
  mvcc: Mvcc,
  parent: Key,
  revision: number,
  from?: Key,
  visitsMax = Number.POSITIVE_INFINITY,
): ChildCount {
  const directory = subtreeStart(parent);
  const directoryEnd = subtreeEnd(parent);
  const cursor = cursorAt(mvcc, revision);
  let children = 0;
  let visits = 0;
  cursor.seek(from ?? directory);
  for (let key = cursor.key; key !== undefined && key < directoryEnd; key = cursor.key) {
    if (visits === visitsMax) return { children, visits, next: key };
    visits += 1;
    const end = key.indexOf("/", directory.length);
    if (end < 0) {
      children += 1;
      cursor.next();
      continue;
    }
    const child = key.slice(0, end);
    // A child that is itself a key was counted when that key was visited.
    if (!cursor.exists(child)) children += 1;
    cursor.seek(subtreeEnd(child));
  }
  return { children, visits, next: undefined };
}
