import type { Entry } from "../../kv/entry.js";

/** A change of one key. */
export interface CacheChange {
  readonly path: string;
  /** Undefined when the key is gone. */
  readonly entry: Entry | undefined;
  /** What the cache had before; undefined when it had none. */
  readonly previous: Entry | undefined;
}

/** A step of a cache from one state of its subtree to a later one. */
export interface CacheUpdate {
  /** At least one, and at most one per key. */
  readonly changes: readonly CacheChange[];
  /** The revision of the new state. */
  readonly revision: number;
  /** The history that `revision` belongs to. When it changes, revisions start anew. */
  readonly history: string | undefined;
}
