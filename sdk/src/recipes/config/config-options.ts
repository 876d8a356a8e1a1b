import type { MutationOptions } from "../../kv/options.js";
import type { CacheOptions } from "../cache/cache-options.js";

/** Options of `config`. */
export type ConfigOptions = Pick<CacheOptions, "unservedTimeoutMs" | "signal">;

/** Options of `publish` and `rollback`. */
export interface PublishOptions extends MutationOptions {
  /**
   * Publish only if nobody has changed the configuration after this revision; otherwise CompareFailed.
   * Default the revision shown. To replace an invalid state, which is not shown, give the `revision` of
   * `problem`.
   */
  readonly ifRevision?: number | undefined;
  /** A note on the new state, for example who wanted it and why. */
  readonly note?: string | undefined;
}
