import type { MutationOptions } from "../../kv/options.ts";
import type { CacheOptions, FallbackOptions } from "../cache/cache-options.ts";

/** Options of `config`. */
export type ConfigOptions = Pick<CacheOptions, "timeoutMs" | "unservedTimeoutMs" | "signal"> &
  FallbackOptions;

/** Options of `publish` and `rollback`. */
export interface PublishOptions extends MutationOptions {
  /**
   * Publish only if the configuration has not changed since this revision; otherwise reject with
   * CompareFailed. Default: the revision of the current `documents`. To replace an invalid version, pass the
   * `revision` of `problem`.
   */
  readonly ifRevision?: number | undefined;
  /** A note to store with the new version, for example who requested it and why. */
  readonly note?: string | undefined;
}
