import type { MutationOptions } from "../kv/options.js";
import type { CallOptions } from "../process/call-options.js";

/** How much a subtree may hold. */
export interface QuotaLimits {
  /** Most keys that it may hold; 0 or absent for no limit. */
  readonly keysMax?: number | undefined;
  /** Most bytes of keys and values; 0 or absent for no limit. */
  readonly bytesMax?: number | undefined;
}

/** The quota of a subtree, and what the subtree holds. */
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

/** What a subtree holds. */
export interface SubtreeStat {
  /** The revision that was counted. */
  readonly revision: number;
  readonly keys: number;
  /** Bytes of keys and values. */
  readonly bytes: number;
  /** The subtree's own quota; undefined when it has none. */
  readonly quota: Quota | undefined;
  /** Bytes that everything retained takes in the whole store, history included. */
  readonly spaceBytes: number;
  /**
   * The limit of `spaceBytes`, 0 for none; 1 while puts are refused because too many nodes are almost out of
   * space.
   */
  readonly spaceBytesMax: number;
}

/**
 * Quotas of subtrees: a key and everything below it. A put or transaction that would exceed the quota of any
 * subtree around a key fails with QuotaExceeded and changes nothing. Deletes, puts that do not add to what is
 * exceeded, and the ends of leases always pass.
 *
 * ```ts
 * await quorate.quota.set("/tenants/a", { keysMax: 10_000, bytesMax: 16 * 1024 * 1024 });
 * ```
 */
export interface Quotas {
  /**
   * Sets or replaces the quota of a subtree. If the subtree already holds more, it can only shrink. With both
   * limits 0 or absent, removes the quota. May be repeated when the outcome is unknown.
   */
  set(path: string, limits: QuotaLimits, options?: MutationOptions): Promise<Quota | undefined>;
  /** The quota of this very subtree, linearizably; undefined when it has none of its own. */
  get(path: string, options?: CallOptions): Promise<Quota | undefined>;
  /** All quotas, in path order, linearizably. */
  list(options?: CallOptions): Promise<Quota[]>;
  /** Removes the quota of a subtree. It is no error if there is none. */
  delete(path: string, options?: MutationOptions): Promise<void>;
}
