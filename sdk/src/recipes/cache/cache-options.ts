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
  /** Aborting it cancels the opening or, later, ends the cache with Cancelled. */
  readonly signal?: AbortSignal | undefined;
}

/** What a cache may hold. */
export interface CacheLimits {
  readonly entriesMax: number;
  readonly bytesMax: number;
}
