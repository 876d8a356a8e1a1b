import type { LeaseId } from "../kv/lease-id.ts";
import type { MutationOptions } from "../kv/options.ts";
import type { ClientInfo } from "../options/client-info.ts";
import type { CallOptions } from "../process/call-options.ts";

/** A lease or session in a list. */
export interface LeaseInfo {
  /**
   * The lease ID. If the ID is negative or too large for a number (see `exactId`), this is a server-assigned
   * alias, which calls accept in place of the ID.
   */
  readonly id: number;
  /** The id as decimal text, if it is negative or above 2^53 - 1, as those from etcd are. */
  readonly exactId?: `${bigint}`;
  /** Granted time to live, in milliseconds. */
  readonly ttlMs: number;
  /** Whether it is a session. */
  readonly session: boolean;
  /** The number of keys attached to it. */
  readonly keyCount: number;
  /** The process that opened the session; absent for a plain lease, or if the client opted out. */
  readonly client?: ClientInfo;
}

/** A lease and its remaining time. */
export interface LeaseStatus extends LeaseInfo {
  /** Time left in milliseconds, by the leader's clock. */
  readonly remainingMs: number;
}

/** A lease as a backup stores it. */
export interface SavedLease {
  readonly id: LeaseId;
  /** Granted time to live, in milliseconds. */
  readonly ttlMs: number;
  /** Milliseconds until it expires without a keepalive. */
  readonly remainingMs: number;
  /** The user who owns the lease; "" for a shared lease, such as one granted through the etcd API. */
  readonly user: string;
  /** True if a put with `ttlMs` has created the lease, so that it ends with its last key. */
  readonly endsWithKeys?: boolean;
}

/** Options of `saveLeases`, to read the leases in pages. */
export interface SaveLeasesOptions extends CallOptions {
  /** The maximum number of leases; by default all. */
  readonly limit?: number;
  /** The ID of the last lease of the previous page. */
  readonly after?: LeaseId;
}

/** The options of `leaseStatus`. */
export interface LeaseStatusOptions extends CallOptions {
  /**
   * The path of an entry that the lease has in a lock's queue. Permission to read that entry is then enough to
   * see another user's lease.
   */
  readonly lockEntry?: string | undefined;
}

/** Operations on any lease, by ID. Unlike `Quorate.lease`, these calls do not renew leases automatically. */
export interface Leases {
  /**
   * Iterates over all leases and sessions in ID order. Pages are fetched on demand, so the result is not a
   * consistent snapshot.
   */
  leases(options?: CallOptions): AsyncIterableIterator<LeaseInfo>;
  /** Returns a lease and its remaining TTL, or undefined if it does not exist. */
  leaseStatus(id: LeaseId, options?: LeaseStatusOptions): Promise<LeaseStatus | undefined>;
  /**
   * Iterates over the paths of the keys attached to a lease, in order, one page at a time. Yields nothing if
   * the lease does not exist.
   */
  leaseKeys(id: LeaseId, options?: CallOptions): AsyncIterableIterator<string>;
  /**
   * Grants a lease without renewing it automatically. A `ttlMs` below the servers' minimum is raised to that
   * minimum.
   */
  grantLease(
    ttlMs: number,
    options?: MutationOptions,
  ): Promise<{ readonly id: number; readonly ttlMs: number }>;
  /**
   * Renews a lease for its full TTL, and resolves with that TTL. Throws LeaseNotFound if the lease does not
   * exist.
   */
  keepLeaseAlive(id: LeaseId, options?: CallOptions): Promise<number>;
  /** Revokes a lease and deletes its keys. Throws LeaseNotFound if it does not exist. */
  revokeLease(id: LeaseId, options?: MutationOptions): Promise<void>;
  /** Returns the leases that the caller may use, excluding sessions, for a backup. */
  saveLeases(options?: SaveLeasesOptions): Promise<SavedLease[]>;
  /**
   * Recreates a saved lease, unless it exists. Requires an administrator. Throws
   * LeaseExists if a session, or a lease with another TTL or user, has the id.
   */
  restoreLease(lease: SavedLease, options?: MutationOptions): Promise<void>;
}
