/** Options of `cache`. */
export interface CacheOptions {
  /** Most keys that it may hold. Default 100,000. */
  readonly entriesMax?: number | undefined;
  /** Approximate limit on the bytes of its paths and values. Default 64 MiB. */
  readonly bytesMax?: number | undefined;
  /**
   * How long no node may serve the cache while it is being opened before that fails, in milliseconds. Default
   * 30,000. Once open, it waits for as long as it takes; see `silentMs`.
   */
  readonly unservedTimeoutMs?: number | undefined;
  /** Aborting this signal cancels opening the cache or, once it is open, closes it with Cancelled. */
  readonly signal?: AbortSignal | undefined;
}

/** The size limits of a cache. */
export interface CacheLimits {
  readonly entriesMax: number;
  readonly bytesMax: number;
}
