/** Options of `cache`. */
export interface CacheOptions {
  /** The maximum number of keys. Default 100,000. */
  readonly entriesMax?: number | undefined;
  /** Approximate limit on the bytes of its paths and values. Default 64 MiB. */
  readonly bytesMax?: number | undefined;
  /**
   * Milliseconds after which opening the cache fails if no node serves it. Default 30,000, or a longer
   * `timeoutMs`. An open cache waits indefinitely; see `silentMs`.
   */
  readonly unservedTimeoutMs?: number | undefined;
  /**
   * Milliseconds after which opening the cache fails or uses its `fallback`, even if a node is serving it. It
   * has no effect on an open cache. Default: no limit.
   */
  readonly timeoutMs?: number | undefined;
  /** Aborting this signal cancels opening the cache or, once it is open, closes it with Cancelled. */
  readonly signal?: AbortSignal | undefined;
}

/** The option with which a reader can start during an outage. */
export interface FallbackOptions {
  /**
   * The `snapshot` of an earlier reader of the same path. It is used if no node responds within
   * `unservedTimeoutMs`, which then defaults to 2,000, or if the cluster has a new history without this data.
   * An unusable snapshot is ignored with a warning.
   */
  readonly fallback?: string | undefined;
}

/** The size limits of a cache. */
export interface CacheLimits {
  readonly entriesMax: number;
  readonly bytesMax: number;
}
