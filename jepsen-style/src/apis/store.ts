import type { Limits } from "./limits.ts";

/** A key with its value. */
export interface Stored {
  readonly path: string;
  readonly text: string;
  readonly createRevision: number;
  readonly modRevision: number;
}

/** A transaction condition. For a missing key, the text is null and the revisions are 0. */
export type Condition = { readonly path: string } & (
  | { readonly kind: "text"; readonly text: string | null }
  | { readonly kind: "createRevision" | "modRevision"; readonly revision: number }
);

/** A write in a transaction. `deleteBelow` deletes all keys under `path`, which must not be a key itself. */
export type Write = { readonly path: string } & (
  | { readonly kind: "put"; readonly text: string; readonly lease?: bigint }
  | { readonly kind: "deleteBelow" }
);

/** An event of a watch. */
export interface Change {
  readonly path: string;
  readonly revision: number;
  /** The new value; null for a delete. */
  readonly text: string | null;
}

/** What to watch: a key or, with `below`, the keys below a path that is not a key itself. */
export interface Watched {
  readonly path: string;
  readonly below: boolean;
  readonly fromRevision: number;
}

/**
 * The operations common to both APIs, so that each workload needs only one implementation. Reads are
 * linearizable.
 */
export interface Store {
  /** Reads a key, by default at the current revision. */
  get(path: string, limits: Limits, revision?: number): Promise<Stored | undefined>;
  /** Reads all keys below a path at one revision. */
  getBelow(path: string, limits: Limits): Promise<Stored[]>;
  put(path: string, text: string, limits: Limits): Promise<void>;
  /** Applies the writes if all conditions hold, and resolves to whether they did. */
  txn(conditions: readonly Condition[], writes: readonly Write[], limits: Limits): Promise<boolean>;
  /** Grants a lease. `ttlMs` must be a whole number of seconds. */
  grantLease(ttlMs: number, limits: Limits): Promise<bigint>;
  /** Renews a lease once. Rejects if it has expired. */
  renewLease(lease: bigint, limits: Limits): Promise<void>;
  /** Yields changes until the caller stops iterating. Throws on timeout or cancellation. */
  watch(watched: Watched, limits: Limits): AsyncIterable<Change>;
}
