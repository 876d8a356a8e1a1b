import { bounds } from "../../bounds.ts";
import { duration } from "../../errors/duration.ts";
import { Cancelled, Closed, HistoryChanged } from "../../errors/quorate-error.ts";
import { waitTimeout } from "../../errors/wait-timeout.ts";
import type { Entry } from "../../kv/entry.ts";
import { onAbort } from "../../process/abort-listeners.ts";
import type { CallOptions } from "../../process/call-options.ts";
import { Deadline } from "../../process/deadline.ts";
import { Handle } from "../../process/handle.ts";
import { notifyAll } from "../../process/notify-all.ts";
import { untilDeadline, within } from "../../process/timeout.ts";
import { cacheCalls } from "./arguments.ts";
import { CacheIndex, type KeysOf } from "./cache-index.ts";
import type { CacheOptions } from "./cache-options.ts";
import type { CacheChange, CacheUpdate } from "./cache-update.ts";
import { CachedEntries } from "./cached-entries.ts";
import { type CacheSource, type FeedEvent, feedSubtree, type Position } from "./subtree-feed.ts";

/** How long a reader with a fallback waits for the cluster by default, in milliseconds. */
const FALLBACK_AFTER_MS = 2_000;

/** A caller that waits until the cache has reached a revision. */
interface Waiter {
  readonly revision: number;
  readonly resolve: () => void;
  readonly reject: (reason: unknown) => void;
}

/**
 * A local copy of a subtree that is kept up to date. Reads are synchronous and do not contact the cluster.
 *
 * Invariant: the copy always equals the whole subtree at `revision` of `history`, and its revision never
 * decreases within one history. While no node is reachable, the copy is unchanged; it then catches up without
 * a gap.
 *
 * @example
 * await using services = await quorate.cache("/services");
 * services.onChange(({ changes }) => console.log(changes.map(({ path }) => path)));
 * console.log(services.get("/services/api")?.text());
 */
export class Cache extends Handle implements AsyncDisposable {
  /** @internal */
  static readonly tracedAs = "cache";
  readonly #client: CacheSource;
  readonly #path: string;
  /** Aborted with the reason when the cache ends, which also ends its watch. */
  readonly #ended = new AbortController();
  readonly #listeners = new Set<(update: CacheUpdate) => void>();
  readonly #indexes = new Set<CacheIndex<unknown>>();
  readonly #waiters = new Set<Waiter>();
  #entries: CachedEntries | undefined;
  #position: Position = { revision: 0, history: undefined };
  #lastContactMs = Number.NEGATIVE_INFINITY;

  private constructor(client: CacheSource, path: string) {
    super();
    this.#client = client;
    this.#path = path;
  }

  /**
   * Reads the subtree and keeps the copy up to date; see `Quorate.cache`. For a reader that `hasFallback`, an
   * unserved cache opens empty, with an infinite `silentMs`, and notifies its listeners when it has loaded.
   */
  static async open(
    client: CacheSource,
    path: string,
    options: CacheOptions,
    hasFallback = false,
  ): Promise<Cache> {
    const cache = new Cache(client, path);
    const opened = new Promise<void>((resolve, reject) => {
      onAbort(cache.signal, () => reject(cache.signal.reason));
      void cache.#keep(options, hasFallback, resolve);
    });
    const timeoutMs = hasFallback ? undefined : options.timeoutMs;
    try {
      await within(opened, `cache ${path}: not loaded`, { timeoutMs }, Number.POSITIVE_INFINITY);
    } catch (error) {
      cache.#end(error);
      throw error;
    }
    return cache;
  }

  /**
   * The revision that the cache reflects. It advances with every change, and every few seconds when the
   * subtree is idle.
   */
  get revision(): number {
    return this.#position.revision;
  }

  /** The history ID that `revision` belongs to, or undefined if the cluster has none yet. */
  get history(): string | undefined {
    return this.#position.history;
  }

  /**
   * Milliseconds since a node last confirmed the state of the subtree. A node that serves the cache does so
   * at least every five seconds: if it has been longer, the contents may be out of date.
   */
  get silentMs(): number {
    return performance.now() - this.#lastContactMs;
  }

  /**
   * Aborted when the cache stops updating. The reason is Closed, Cancelled, or TooLarge if it exceeded its
   * limits.
   */
  get signal(): AbortSignal {
    return this.#ended.signal;
  }

  /** The number of cached entries. */
  get size(): number {
    return this.#current.size;
  }

  toJSON(): Pick<Cache, "revision" | "history" | "size"> & { readonly path: string } {
    return { path: this.#path, ...this.#position, size: this.#entries?.size ?? 0 };
  }

  /**
   * Returns the entry of a key, or undefined if it does not exist. The value is shared with the cache, so do
   * not modify its bytes. Like every read of the cache, this throws the reason of `signal` once that is
   * aborted.
   */
  get(...args: [path: string]): Entry | undefined {
    const [key] = cacheCalls.get(...args);
    return this.#current.get(key);
  }

  /** All entries, in no particular order. */
  entries(...args: []): Entry[] {
    cacheCalls.entries(...args);
    return [...this.#current.values()];
  }

  /**
   * Indexes the entries by what `keysOf` returns for each: a key, an array of several, or undefined for none.
   * The index is kept up to date as long as the cache is. An entry for which `keysOf` throws is not in the
   * index. Keys are compared as those of a Map.
   */
  index<Key>(...args: [keysOf: KeysOf<Key>]): CacheIndex<Key> {
    cacheCalls.index(...args);
    const index = new CacheIndex(args[0]);
    index.take(
      [...this.#current.values()].map((entry) => ({ path: entry.path, entry, previous: undefined })),
    );
    this.#indexes.add(index);
    return index;
  }

  /**
   * Calls `listener` after every change, once the cache and its indexes are up to date. Returns a function
   * that unsubscribes it. An error from `listener` becomes an uncaught exception and does not affect the
   * cache.
   */
  onChange(...args: [listener: (update: CacheUpdate) => void]): () => void {
    const [callback] = cacheCalls.onChange(...args);
    this.#listeners.add(callback);
    return () => this.#listeners.delete(callback);
  }

  /**
   * Resolves once the cache has all changes up to a revision, for example that of your own put. This can take
   * a few seconds if that revision did not change the cached subtree. Rejects with HistoryChanged if the
   * history ID changes first.
   */
  async reach(...args: [revision: number, options?: CallOptions]): Promise<void> {
    const [revision, { timeoutMs = this.#client.requestTimeoutMs, signal }] = cacheCalls.reach(...args);
    this.#ended.signal.throwIfAborted();
    if (revision <= this.revision) return;
    const what = `cache ${this.#path}: waiting for revision ${revision}`;
    if (signal?.aborted) throw new Cancelled(`${what}: aborted`, { cause: signal.reason });
    let waiter: Waiter | undefined;
    const reached = new Promise<void>((resolve, reject) => {
      waiter = { revision, resolve, reject };
      this.#waiters.add(waiter);
    });
    try {
      const late = () =>
        waitTimeout(`${what}: the cache is still at revision ${this.revision} after ${duration(timeoutMs)}`);
      await untilDeadline(reached, timeoutMs, late, signal);
    } catch (error) {
      throw signal?.aborted ? new Cancelled(`${what}: aborted`, { cause: signal.reason }) : error;
    } finally {
      if (waiter !== undefined) this.#waiters.delete(waiter);
    }
  }

  /** Closes the cache. Never rejects. */
  async close(): Promise<void> {
    this.#end(new Closed(`cache ${this.#path}: closed`));
  }

  /** Same as `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  get #current(): CachedEntries {
    this.#ended.signal.throwIfAborted();
    if (this.#entries === undefined) throw new Closed(`cache ${this.#path}: not open yet`);
    return this.#entries;
  }

  /** Keeps the cache in sync until it is closed or fails. */
  async #keep(options: CacheOptions, hasFallback: boolean, opened: () => void): Promise<void> {
    const { entriesMax = bounds.cacheEntriesMax, bytesMax = bounds.cacheBytesMax, signal } = options;
    const abort = (): void =>
      this.#end(new Cancelled(`cache ${this.#path}: aborted`, { cause: signal?.reason }));
    if (signal?.aborted) abort();
    const forget = signal === undefined ? undefined : onAbort(signal, abort);
    const limits = { entriesMax, bytesMax };
    const { timeoutMs } = options;
    const fallbackMs = options.unservedTimeoutMs ?? FALLBACK_AFTER_MS;
    const unserved = hasFallback
      ? new Deadline(Math.min(fallbackMs, timeoutMs ?? fallbackMs), () => {
          this.#entries ??= new CachedEntries(this.#path, limits);
          opened();
        })
      : undefined;
    const patientMs = options.unservedTimeoutMs ?? Math.max(timeoutMs ?? 0, bounds.watchUnservedMs);
    const unservedTimeoutMs = hasFallback ? Number.POSITIVE_INFINITY : patientMs;
    const fed = { limits, unservedTimeoutMs, signal: this.signal, isOpen: () => this.#entries !== undefined };
    try {
      for await (const step of feedSubtree(this.#client, this.#path, fed)) {
        if (this.#ended.signal.aborted) break;
        this.#take(step);
        opened();
      }
    } catch (error) {
      this.#end(error);
    }
    forget?.();
    unserved?.cancel();
  }

  #end(reason: unknown): void {
    if (this.#ended.signal.aborted) return;
    this.#ended.abort(reason);
    for (const { reject } of this.#waiters) reject(reason);
    this.#listeners.clear();
  }

  #take(step: FeedEvent): void {
    const { revision, history } = step;
    const before = this.history;
    const isOtherHistory = this.#isOtherHistory(history);
    const isFirst = !Number.isFinite(this.#lastContactMs);
    const changes = this.#changes(step);
    this.#position = { revision, history };
    this.#lastContactMs = performance.now();
    for (const index of this.#indexes) index.take(changes);
    this.#wake(isOtherHistory ? before : undefined);
    // If a listener closes the cache, the remaining listeners are skipped, since their reads would throw.
    if (changes.length > 0 || isFirst) notifyAll(this.#listeners, { changes, revision, history });
  }

  /** Applies a feed event to the cached entries, and returns the resulting changes. */
  #changes(step: FeedEvent): CacheChange[] {
    const entries = this.#entries;
    if (step.kind === "state") {
      this.#entries = step.entries;
      return difference(entries, step.entries, !this.#isOtherHistory(step.history));
    }
    if (step.kind === "unchanged" || entries === undefined) return [];
    const changes = step.events.map(({ path, entry }) => {
      const previous = entries.get(path);
      if (entry === undefined) entries.delete(path);
      else entries.put(entry);
      return { path, entry, previous };
    });
    entries.checkLimits();
    return changes;
  }

  /**
   * Settles the callers that wait for a revision. `left` is the previous history ID, if it has just changed.
   */
  #wake(left: string | undefined): void {
    for (const { revision, resolve, reject } of this.#waiters) {
      if (left !== undefined) {
        const message = `cache ${this.#path}: revision ${revision} belongs to the previous history ID ${left}`;
        reject(new HistoryChanged(message));
      } else if (this.revision >= revision) resolve();
    }
  }

  /** Whether the history ID has changed. Receiving the first history ID does not count as a change. */
  #isOtherHistory(history: string | undefined): boolean {
    return this.history !== undefined && history !== this.history;
  }
}

/** Computes the changes between two states. If the history ID has changed, every entry counts as changed. */
function difference(
  from: CachedEntries | undefined,
  to: CachedEntries,
  isSameHistory: boolean,
): CacheChange[] {
  const changes: CacheChange[] = [];
  for (const previous of from?.values() ?? []) {
    if (to.get(previous.path) === undefined)
      changes.push({ path: previous.path, entry: undefined, previous });
  }
  for (const entry of to.values()) {
    const previous = from?.get(entry.path);
    if (isSameHistory && previous?.modRevision === entry.modRevision) continue;
    changes.push({ path: entry.path, entry, previous });
  }
  return changes;
}
