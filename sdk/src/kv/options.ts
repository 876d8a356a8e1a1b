import type { CallOptions } from "../process/call-options.ts";
import type { LeaseId } from "./lease-id.ts";

/**
 * Ownership of a lock or leadership, for use as a fence. You can pass a `Lock`, a semaphore's `Permit` or a
 * `Leadership`.
 */
export interface Ownership {
  /** The path of the lock or election. */
  readonly key: string;
  /** Fencing token: strictly increasing with every new owner of the key. */
  readonly token: number;
  /** Whether the ownership is shared, as for a read lock or a semaphore permit. Default false. */
  readonly shared?: boolean | undefined;
}

/**
 * Ownership of several locks, such as the result of `lockAll`. As a fence, it requires that all are held.
 */
export interface JointOwnership {
  /** The locks. */
  readonly locks: readonly Ownership[];
}

/** The lease to attach a key to: an ID, a `Lease` or `LeaseStatus`, or the client's own session. */
export type LeaseChoice =
  number | { readonly id: number; readonly exactId?: `${bigint}` | undefined } | "session";

/** The consistency level and revision of a read. */
export interface ReadOptions extends CallOptions {
  /**
   * `linearizable` (default) reflects every write that was acknowledged before the read began. `serializable`
   * reads the local state of one node, which may be stale, and works without a quorum.
   */
  readonly consistency?: "linearizable" | "serializable" | undefined;
  /**
   * Read as of this revision instead of the current one. Throws Compacted when that revision is no longer
   * kept, and FutureRevision when it does not exist yet.
   */
  readonly revision?: number | undefined;
  /**
   * With `serializable`: wait until the node has applied this revision. Linearizable reads do not need this.
   */
  readonly minRevision?: number | undefined;
  /**
   * The history ID that `revision`, `minRevision` or `after` belong to. The call throws HistoryChanged if the
   * cluster has a different one.
   */
  readonly history?: string | undefined;
}

/** Options of `get`. */
export interface GetOptions extends ReadOptions {
  /** Omit the value. The request then needs only the `list` permission. Default false. */
  readonly keysOnly?: boolean | undefined;
}

/** Options of `list`. */
export interface ListOptions extends ReadOptions {
  /** List all keys below the path instead of its direct children. Default false. */
  readonly recursive?: boolean | undefined;
  /**
   * Return one page of at most this many nodes. A page also ends at 10,000 nodes or about 4 MiB, so check
   * `more`. Default, or if 0: all nodes.
   */
  readonly limit?: number | undefined;
  /** List only paths that sort after this one, which is the last path of the previous page. */
  readonly after?: string | undefined;
  /** Omit the values. Default false. */
  readonly keysOnly?: boolean | undefined;
}

/** Options of a put, inside or outside a transaction. */
export interface PutFields {
  /** The lease to attach the key to. A put without a lease detaches the key from any lease that it had. */
  readonly lease?: LeaseChoice | LeaseId | undefined;
  /**
   * Delete the key after this many milliseconds, even if the client has gone. The maximum is 366 days, and the
   * servers raise a TTL below one second to that. The key gets a lease of its own, so this cannot be combined
   * with `lease`. Default: the key does not expire.
   */
  readonly ttlMs?: number | undefined;
  /** Create `path`/NNNNNNNNNNNNNNNN, where the number is the revision of the change. Default false. */
  readonly sequential?: boolean | undefined;
  /** Return the previous entry. Default false. */
  readonly returnPrevious?: boolean | undefined;
}

/** The options of a single write that no operation of a transaction has. */
export interface NotInTxn {
  /** Pass it to the outermost transaction. */
  readonly fence?: never;
  /** Use `compare.modRevision`. */
  readonly ifModRevision?: never;
}

/** Options of a mutation. */
export interface MutationOptions extends CallOptions {
  /**
   * Apply the mutation only while this lock or leadership is held; otherwise it fails with FENCED. `null`
   * means no fence. As a safety net, a write of keys inside the function of `withLock` or the like gets that
   * function's lock by default. Undefined is rejected, because `tryLock` returns it when the lock is taken.
   */
  readonly fence?: Ownership | JointOwnership | null;
}

/** Options of `put`. */
export interface PutOptions extends PutFields, MutationOptions {
  /**
   * Apply only if the key's mod revision is this one, 0 for "does not exist"; otherwise COMPARE_FAILED.
   * Undefined is rejected, so write `entry?.modRevision ?? 0`.
   */
  readonly ifModRevision?: number;
}

/** Options of a delete, inside or outside a transaction. */
export interface DeleteFields {
  /** Also delete everything below the path. Default false. */
  readonly recursive?: boolean | undefined;
  /** Return the deleted entries. Default false. */
  readonly returnPrevious?: boolean | undefined;
}

/** Options of `delete`. */
export interface DeleteOptions extends DeleteFields, MutationOptions {
  /** Apply only if the key's mod revision is this one; otherwise COMPARE_FAILED. Undefined is rejected. */
  readonly ifModRevision?: number;
}
