import { type Key, subtreeEnd, subtreeStart } from "../keys/key.js";
import { cursorAt } from "../keys/key-cursor.js";
import type { Mvcc } from "../keys/mvcc.js";

/** The result of counting one batch of a key's children. */
export interface ChildCount {
  /** How many direct children the part has. */
  readonly children: number;
  /** How many keys were visited. */
  readonly visits: number;
  /** Where the next part begins; undefined at the end. */
  readonly next: Key | undefined;
}

/**
 * Counts direct children of `parent` as of a readable revision, visiting up to `visitsMax` keys: from the
 * beginning, or from where the previous part ended.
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
    // A child with an entry of its own was already counted there.
    if (!cursor.exists(child)) children += 1;
    cursor.seek(subtreeEnd(child));
  }
  return { children, visits, next: undefined };
}
