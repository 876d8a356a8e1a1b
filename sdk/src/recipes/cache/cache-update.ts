import type { Entry } from "../../kv/entry.ts";

/** A change of one key. */
export interface CacheChange {
  readonly path: string;
  /** The new entry; undefined if the key was deleted. */
  readonly entry: Entry | undefined;
  /** The previous entry in the cache; undefined if there was none. */
  readonly previous: Entry | undefined;
}

/** An update that takes a cache from one state of its subtree to a later one. */
export interface CacheUpdate {
  /** The changes: at least one, and at most one per key. */
  readonly changes: readonly CacheChange[];
  /** The revision of the new state. */
  readonly revision: number;
  /** The history ID that `revision` belongs to. Revisions under different history IDs are not comparable. */
  readonly history: string | undefined;
}
