import type { WatchStart } from "../connection/watch-starts.ts";
import type { Entry } from "../kv/entry.ts";
import type { LockMode } from "../kv/lock-put.ts";

/** The fields common to all watch events. */
interface Change {
  readonly path: string;
  /** The entry before the change, if the watch requested it and that version has not been compacted. */
  readonly previous: Entry | undefined;
  /**
   * The revision of the change or, for an initial or synthesized event, of the state that it was taken from.
   * Once you have taken all events of a revision, `fromRevision: revision + 1` continues right after it.
   */
  readonly revision: number;
  /**
   * Name of the user who made the change. Empty for unauthenticated clients, for changes that the cluster
   * made (such as lease expiry), and for synthesized deletes.
   */
  readonly user: string;
  /** When the change was made; see `Entry.timeMs`. Also undefined for synthesized deletes. */
  readonly timeMs: number | undefined;
  /** Whether the event belongs to the initial snapshot. */
  readonly initial: boolean;
  /**
   * Whether this event stands in for changes that were compacted before they could be delivered. It then
   * gives the key's latest state, if that differs from what was delivered before. Only with `onCompacted:
   * "relist"`.
   */
  readonly synthesized: boolean;
}

/** A put of a key, or an entry of a watch's initial snapshot. */
export interface PutEvent extends Change {
  readonly kind: "put";
  /** The entry after the put. */
  readonly entry: Entry;
}

/** A key was deleted. */
export interface DeleteEvent extends Change {
  readonly kind: "delete";
  readonly entry: undefined;
}

/** One change of one key, or one key of a watch's initial snapshot. */
export type WatchEvent = PutEvent | DeleteEvent;

/** A progress notification: all events up to `revision` have been delivered. */
export interface WatchProgress {
  readonly kind: "progress";
  readonly revision: number;
  /** Whether it ends the initial snapshot: all entries that existed at `revision`, if any, came before it. */
  readonly initial: boolean;
}

/** The items that a watch yields. Progress notifications are included only if requested. */
export type Delivered = WatchEvent | WatchProgress;

/** Options of `watch`. */
export interface WatchOptions {
  /** Watch the key and everything below it. Default false. */
  readonly recursive?: boolean | undefined;
  /**
   * Deliver the current entries first, as put events, and then every later change. The entries are read at
   * one revision, some time after the call. A write that follows the call is either reflected in them or
   * delivered as a change, so a key that is put and deleted before that revision does not appear. With
   * `progress`, a progress notification immediately follows the last entry. Cannot be combined with
   * `fromRevision`. Default false.
   */
  readonly initial?: boolean | undefined;
  /**
   * The first revision to deliver. By default, the watch starts after the call, and no later than this
   * client's next write. Throws Compacted when it is older than the compacted revision.
   */
  readonly fromRevision?: number | undefined;
  /**
   * The history ID that `fromRevision` belongs to. The iteration throws HistoryChanged if the cluster has a
   * different one.
   */
  readonly history?: string | undefined;
  /** Include the entry before the change in each event. Default false. */
  readonly previous?: boolean | undefined;
  /** Deliver only events of these kinds; others are left out by the servers. Default both. */
  readonly events?: readonly WatchEvent["kind"][] | undefined;
  /**
   * The behaviour when changes are compacted before they can be delivered, because the start revision is too
   * old or no node was reachable for too long. With `fail` (default), the iteration throws Compacted. With
   * `relist`, the SDK reads the watched keys at one revision, delivers the difference as synthesized events,
   * and continues from there; for this it keeps the path and mod revision of every watched key in memory. A
   * changed history ID throws HistoryChanged with either setting.
   */
  readonly onCompacted?: "fail" | "relist" | undefined;
  /**
   * With `relist` and `fromRevision`: the paths that the application knew just before `fromRevision`. If
   * later changes were compacted, paths that no longer exist are delivered as deletes. By default the paths
   * are read from the cluster, which cannot report keys whose deletion was compacted before the watch
   * started.
   */
  readonly knownPaths?: Iterable<string> | undefined;
  /**
   * Milliseconds that the watch may be without a working node before the iteration throws NoQuorum or
   * Unavailable. The time starts when the watch loses its connection or is rejected, which takes up to
   * thirteen seconds if every node hangs. Default 30,000, which covers several elections or a rolling
   * restart. With Infinity the watch waits indefinitely and resumes without a gap, or throws HistoryChanged
   * if it cannot resume.
   */
  readonly unservedTimeoutMs?: number | undefined;
  /** Ends the iteration with Cancelled when aborted. */
  readonly signal?: AbortSignal | undefined;
}

/** Options of a `watch` that also delivers progress notifications. */
export interface ProgressWatchOptions extends WatchOptions {
  /**
   * Deliver a progress notification with the current revision after some seconds without events. With
   * `initial`, also deliver one directly after the initial entries, even if there are none.
   */
  readonly progress: true;
}

/** How a watched entry contends, and whom to tell when it holds its lock. */
export interface AwaitedLock {
  readonly mode: LockMode;
  readonly onAcquired: () => void;
}

/** Options of a watch that a recipe starts. */
export interface RecipeWatchOptions extends WatchOptions {
  /** For the watch of an entry that waits for its lock. */
  readonly awaitedLock?: AwaitedLock | undefined;
  /** Whether the watch is on a lock contender's own queue entry. */
  readonly watchesOwnEntry?: boolean;
  /** Whether the watch belongs to a reader or a registration, which may move to a new history. */
  readonly mayMove?: boolean;
  /** Called when the watch ends, with its error if it failed. */
  readonly onEnd?: (error: unknown) => void;
}

/** Options of every kind of watch. */
export interface WatcherOptions extends RecipeWatchOptions {
  readonly progress?: boolean | undefined;
  /** Finds the start of a watch that has neither `fromRevision` nor `initial`. */
  readonly start?: WatchStart;
}

/**
 * A running watch, which can be iterated once. Leaving the loop or disposing of the watch cancels it on the
 * server.
 */
export interface Watch<Event = WatchEvent> extends AsyncIterableIterator<Event>, AsyncDisposable {
  /** The history ID that `revision` belongs to; store the two together. Undefined until it is known. */
  readonly history: string | undefined;
  /**
   * The revision up to which all events have been consumed from the iterator. Pass `fromRevision: revision +
   * 1` to resume from there, for example in another process. Undefined until the start revision is known and
   * any initial entries have been consumed.
   */
  readonly revision: number | undefined;
  /** Ends the iteration. */
  return(): Promise<IteratorResult<Event>>;
}

/** The fields shown when a watch is logged or serialized as JSON. */
export type WatchShown = Pick<Watch, "revision" | "history"> & { readonly path: string };
