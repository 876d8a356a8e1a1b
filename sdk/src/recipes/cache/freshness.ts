import type { Cache } from "./cache.ts";

/** A state is stale after this many milliseconds without confirmation, which normally arrives every 5 s. */
const SILENT_MAX_MS = 15_000;

/** Decides whether a reader takes the state of its cache or keeps its own, and tracks how old that is. */
export class Freshness {
  /** The history ID of the reader's fallback, or else of its client. */
  homeHistory: string | undefined;
  /** The history ID that the fallback's writer, or then this reader, has left. */
  #formerHistory: string | undefined;
  readonly #cache: Cache;
  /** Since when the reader has kept its own state; undefined while it follows the cache. */
  #keptSinceMs: number | undefined;

  constructor(cache: Cache, formerHistory?: string) {
    this.#cache = cache;
    this.#formerHistory = formerHistory;
  }

  /**
   * Makes the former history the home if the cache has returned to it: the application has used both
   * clusters, and either may be its own. `history` is that of the reader's state.
   */
  detectReturn(history: string | undefined): void {
    if (this.#formerHistory === undefined || this.#cache.history !== this.#formerHistory) return;
    const leftHistory = this.homeHistory ?? history;
    this.homeHistory = this.#formerHistory;
    this.#formerHistory = leftHistory;
  }

  /** The history ID that the reader left for `history`, if any. */
  historyBefore(history: string | undefined): string | undefined {
    const isHome = this.homeHistory === undefined || this.homeHistory === history;
    return isHome ? this.#formerHistory : this.homeHistory;
  }

  /**
   * Whether the cache tells all that has become of a state from `history`. Any other history is empty until
   * its backup is restored. The reader's `homeHistory` is not, so nothing of another cluster outlasts a
   * return to it.
   */
  continues(history: string | undefined): boolean {
    this.homeHistory ??= history;
    if (!this.isLoaded) return false;
    if (history === undefined) return true;
    return this.#cache.history === history || this.#cache.history === this.homeHistory;
  }

  /** Records whether the reader keeps anything that the cache does not have. */
  setKeeping(isKeeping: boolean): void {
    if (isKeeping) this.#keptSinceMs ??= performance.now();
    else this.#keptSinceMs = undefined;
  }

  /** Whether the cache has been read from a cluster. */
  get isLoaded(): boolean {
    return Number.isFinite(this.#cache.silentMs);
  }

  get silentMs(): number {
    const keptMs = this.#keptSinceMs === undefined ? 0 : performance.now() - this.#keptSinceMs;
    return Math.max(this.#cache.silentMs, keptMs);
  }

  get isStale(): boolean {
    return this.#keptSinceMs !== undefined || this.silentMs > SILENT_MAX_MS;
  }
}
