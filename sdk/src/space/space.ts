import type { MutationOptions } from "../kv/options.ts";
import type { CallOptions } from "../process/call-options.ts";

/** The size limits of a subtree. */
export interface QuotaLimits {
  /** The maximum number of keys; 0 or absent for no limit. */
  readonly keysMax?: number | undefined;
  /** The maximum bytes of keys and values; 0 or absent for no limit. */
  readonly bytesMax?: number | undefined;
}

/** The quota of a subtree, and its current usage. */
export interface Quota {
  /** The subtree: this key and everything below it; "/" for all keys that begin with a slash. */
  readonly path: string;
  /** 0 for no limit. */
  readonly keysMax: number;
  /** 0 for no limit. */
  readonly bytesMax: number;
  readonly keys: number;
  /** Bytes of keys and values. */
  readonly bytes: number;
}

/** Options of `listNames`. */
export interface ListNamesOptions extends CallOptions {
  /** List only the paths after this one, which is the last of the previous page. */
  readonly after?: string | undefined;
  /** The most keys to return. The server also has a limit. */
  readonly limit?: number | undefined;
}

/** A page of the keys that a user may list. */
export interface Names {
  /** In the order of their paths. `leased` says whether a key is attached to a lease or a session. */
  readonly names: readonly { readonly path: string; readonly leased: boolean }[];
  /** Whether there are further keys. */
  readonly more: boolean;
  /** Whether the user's permissions exclude a part of the directory. */
  readonly partial: boolean;
}

/** The storage usage of a subtree. */
export interface SubtreeStat {
  /** The revision at which the keys were counted. */
  readonly revision: number;
  readonly keys: number;
  /** Bytes of keys and values. */
  readonly bytes: number;
  /** The subtree's own quota; undefined when it has none. */
  readonly quota: Quota | undefined;
  /** Bytes used by the whole store, including history. */
  readonly spaceBytes: number;
  /**
   * The limit for `spaceBytes`; 0 for none. The special value 1 means that puts are rejected because too many
   * nodes are low on disk space or memory.
   */
  readonly spaceBytesMax: number;
}

/**
 * Quotas of subtrees. A put or transaction that would exceed the quota of any enclosing subtree fails with
 * QuotaExceeded and changes nothing. Deletes, lease expiry, and puts that do not increase the exceeded amount
 * are always allowed.
 *
 * ```ts
 * await quorate.quota.set("/tenants/a", { keysMax: 10_000, bytesMax: 16 * 1024 * 1024 });
 * ```
 */
export interface Quotas {
  /**
   * Sets or replaces the quota of a subtree. If the subtree already exceeds it, the subtree can only shrink.
   * If both limits are 0 or absent, this removes the quota. Idempotent.
   */
  set(path: string, limits: QuotaLimits, options?: MutationOptions): Promise<Quota | undefined>;
  /**
   * Returns the quota set on this subtree itself, or undefined if there is none. The read is linearizable.
   */
  get(path: string, options?: CallOptions): Promise<Quota | undefined>;
  /** Returns all quotas in path order. The read is linearizable. */
  list(options?: CallOptions): Promise<Quota[]>;
  /** Removes the quota of a subtree. Removing a quota that does not exist is not an error. */
  delete(path: string, options?: MutationOptions): Promise<void>;
}
