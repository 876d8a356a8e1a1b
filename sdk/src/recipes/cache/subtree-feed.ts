import { isFinal } from "../../errors/classification.ts";
import { Compacted, HistoryChanged } from "../../errors/quorate-error.ts";
import { RejectionBackoff } from "../../process/retry.ts";
import type { ProgressWatchOptions, Watch, WatchEvent, WatchProgress } from "../../watch/watch-event.ts";
import type { CacheLimits } from "./cache-options.ts";
import { CachedEntries } from "./cached-entries.ts";

/** Where a cache gets its watches. It implements the move to a rebuilt cluster. */
export interface CacheSource {
  /** Unlike the client's own `watch`, this one accepts internal options. */
  watch(path: string, options: ProgressWatchOptions): Watch<WatchEvent | WatchProgress>;
  readonly historyId: string | undefined;
  /** The source for the history that readers follow: this one, unless its cluster has been replaced. */
  readonly latestSource: CacheSource;
  /**
   * Reports that this source has met another history, and resolves once `latest` is decided. `isRejected`
   * is true if the client must not follow that history.
   */
  considerMove(error: HistoryChanged): Promise<{ readonly isRejected: boolean }>;
  /** After `isRejected`, resolves once another attempt may succeed, or `isWanted` returns false. */
  outwaitRejection(isWanted: () => boolean): Promise<void>;
  /** Default deadline of one operation, in milliseconds. */
  readonly requestTimeoutMs: number;
}

/** A revision and its history ID. */
export interface Position {
  readonly revision: number;
  /** The history ID; undefined while the cluster has none. */
  readonly history: string | undefined;
}

/** An event in the update stream of a subtree. */
export type FeedEvent =
  /** A full snapshot of the subtree at this position. */
  | ({ readonly kind: "state"; readonly entries: CachedEntries } & Position)
  /** All changes of one revision. */
  | ({ readonly kind: "changes"; readonly events: readonly WatchEvent[] } & Position)
  /** Nothing else has changed up to this position. */
  | ({ readonly kind: "unchanged" } & Position);

/** Options for the update stream of a subtree. */
export interface FeedOptions {
  /** The size limits of the subtree. */
  readonly limits: CacheLimits;
  readonly unservedTimeoutMs: number | undefined;
  readonly signal: AbortSignal;
  /** Whether the application is using the reader: the cache, or the recipe that is built on it. */
  readonly isOpen: () => boolean;
}

/**
 * Yields a snapshot of a subtree, and then the changes of each later revision. After a compaction or a change
 * of history ID, it yields a new snapshot. Until the reader is open, it otherwise fails as a watch does.
 * After that it retries every recoverable error, including a revoked permission.
 */
export async function* feedSubtree(
  client: CacheSource,
  path: string,
  { unservedTimeoutMs, limits, signal, isOpen }: FeedOptions,
): AsyncGenerator<FeedEvent, void, undefined> {
  let source = client;
  let position: Position | undefined;
  const backoff = new RejectionBackoff();
  for (;;) {
    if (source !== client.latestSource) {
      source = client.latestSource;
      position = undefined;
    }
    const start =
      position === undefined
        ? { initial: true }
        : { fromRevision: position.revision + 1, history: position.history };
    try {
      const options = { unservedTimeoutMs, signal, recursive: true, progress: true, mayMove: true } as const;
      for await (const update of groupByRevision(
        source.watch(path, { ...options, ...start }),
        path,
        limits,
      )) {
        position = update;
        backoff.reset();
        yield update;
      }
      return;
    } catch (error) {
      if (source !== client.latestSource) continue;
      if (error instanceof HistoryChanged) {
        const { isRejected } = await source.considerMove(error);
        // A reader with a fallback has no timeout, and opens without the cluster.
        if (isRejected && !isOpen() && unservedTimeoutMs !== Number.POSITIVE_INFINITY) throw error;
        if (isRejected) {
          await source.outwaitRejection(() => signal?.aborted !== true);
          continue;
        }
      } else if (!isOpen() || isFinal(error)) throw error;
      else if (error instanceof Compacted) position = undefined;
      await backoff.wait(error);
    }
  }
}

/** Groups events by revision, so that the cache never exposes a partially applied transaction. */
async function* groupByRevision(
  watch: Watch<WatchEvent | WatchProgress>,
  path: string,
  limits: CacheLimits,
): AsyncGenerator<FeedEvent, void, undefined> {
  const entries = new CachedEntries(path, limits);
  let events: WatchEvent[] = [];
  for await (const event of watch) {
    const { revision } = event;
    const { history } = watch;
    if (event.kind === "progress") {
      if (event.initial) yield { kind: "state", entries, revision, history };
      else yield { kind: "unchanged", revision, history };
    } else if (event.initial) {
      if (event.entry === undefined) continue;
      entries.put(event.entry);
      entries.checkLimits();
    } else {
      events.push(event);
      // More events of this revision follow: the watch buffers a revision whole, or not at all.
      if ((watch.revision ?? 0) < revision) continue;
      yield { kind: "changes", events, revision, history };
      events = [];
    }
  }
}
