import { type Event, EventKind, type WatchCreate, type WatchEvents, type WatchInitial } from "#proto";
import { bounds } from "../bounds.ts";
import type { WatchStart } from "../connection/watch-starts.ts";
import { duration } from "../errors/duration.ts";
import { gaveUp } from "../errors/give-up.ts";
import { mostInformativeError } from "../errors/most-informative-error.ts";
import { Cancelled, type QuorateError, TooLarge } from "../errors/quorate-error.ts";
import { Entry, entryOf, timeOf } from "../kv/entry.ts";
import { lockRequest } from "../kv/lock-put.ts";
import { int64, wirePath } from "../kv/request.ts";
import { onAbort } from "../process/abort-listeners.ts";
import { Deadline } from "../process/deadline.ts";
import { Handle } from "../process/handle.ts";
import { DeliveryBuffer, eventBytes } from "./delivery-buffer.ts";
import type {
  Delivered,
  Watch,
  WatcherOptions,
  WatchOptions,
  WatchProgress,
  WatchShown,
} from "./watch-event.ts";

/** The connection methods that a watcher uses. */
export interface WatchFeed {
  /** Stops delivering events to the watcher until it requests a resume. */
  pause(watcher: Watcher): void;
  resume(watcher: Watcher): void;
  /** Removes a watcher that has ended. */
  remove(watcher: Watcher): void;
}

interface Waiter {
  readonly resolve: (result: IteratorResult<Delivered>) => void;
  readonly reject: (error: QuorateError) => void;
}

/**
 * The consumer side of a watch: a bounded event buffer, and the position from which to resume after a
 * disconnect. Each revision is buffered exactly once, in order. The initial snapshot and fragmented revisions
 * are buffered only when complete; if interrupted, they are read again from the start.
 */
export class Watcher extends Handle implements Watch<Delivered> {
  readonly #path: string;
  readonly #options: WatcherOptions;
  readonly #feed: WatchFeed;
  /** Stops listening to the caller's signal. */
  readonly #forget: (() => void) | undefined;
  readonly #buffer = new DeliveryBuffer();
  #awaitedLock: WatcherOptions["awaitedLock"];
  #initialEntries: Entry[] = [];
  #initialBytes = 0;
  /** The events received so far for a revision that is split across several replies. */
  #parts: Event[] = [];
  #partsBytes = 0;
  /**
   * The revision up to which all events have been buffered or consumed. Undefined until the start revision is
   * known.
   */
  #position: number | undefined;
  #waiters: Waiter[] = [];
  #paused = false;
  /**
   * The value of `revision` when the consumer left the loop, which excludes events that were still buffered.
   */
  #leftAt: { readonly revision: number | undefined } | undefined;
  #over: { readonly error: QuorateError | undefined } | undefined;
  #unserved: Deadline | undefined;
  /** The latest error that prevented a node from serving the watch. */
  #lastError: QuorateError | undefined;
  /** The number of times that a compaction has forced the initial snapshot to restart. */
  #restarts = 0;
  /** The history ID in the last create request; "" for none. */
  named = "";
  /** Whether a node has accepted that request. */
  isCreated = false;
  /** The history ID that a server reported. */
  #history: string | undefined;
  /** When the server first rejected the start revision as being in the future. */
  futureSinceMs: number | undefined;
  /** The number of consecutive times that a server has rejected the watch. */
  rejections = 0;

  constructor(path: string, options: WatcherOptions, feed: WatchFeed) {
    super();
    this.#path = path;
    this.#options = options;
    this.#feed = feed;
    this.#awaitedLock = options.awaitedLock;
    if (options.fromRevision !== undefined && options.fromRevision > 0) {
      this.#position = options.fromRevision - 1;
    }
    const { signal } = options;
    if (signal === undefined) return;
    this.#forget = onAbort(signal, () => {
      this.end(new Cancelled(`watch ${path}: aborted`, { cause: signal.reason }));
    });
  }

  get path(): string {
    return this.#path;
  }

  get revision(): number | undefined {
    if (this.#leftAt !== undefined) return this.#leftAt.revision;
    const { next } = this.#buffer;
    if (next === undefined) return this.#position;
    // All events before a progress notification have been consumed, whereas `#position` may include later
    // ones.
    if (next.kind === "progress") return next.revision;
    return next.initial ? undefined : next.revision - 1;
  }

  /** Describes the watch's target and the consumer's progress. */
  toJSON(): WatchShown {
    return { path: this.#path, revision: this.revision, history: this.history };
  }

  get watchesOwnEntry(): boolean {
    return this.#options.watchesOwnEntry === true;
  }

  get awaitsLock(): boolean {
    return this.#awaitedLock !== undefined;
  }

  /** Whether anybody waits for the events. The holder of a lock does not. */
  get isAwaited(): boolean {
    return !this.watchesOwnEntry || this.awaitsLock;
  }

  get over(): boolean {
    return this.#over !== undefined;
  }

  /**
   * Whether the server has reported a revision yet. Once it has, the watch's position cannot be a future
   * revision.
   */
  get started(): boolean {
    return this.#position !== undefined && this.#position !== (this.#options.fromRevision ?? 0) - 1;
  }

  /**
   * Whether the watch can restart after a compaction. It can if its initial snapshot was incomplete: nothing
   * has been delivered, so a newer snapshot is just as good. Restarts are limited, in case every attempt is
   * compacted. Counts a restart.
   */
  tryRestart(): boolean {
    if (this.#options.initial !== true || this.#position !== undefined) return false;
    this.#restarts += 1;
    return this.#restarts < bounds.watchRelistAttemptsMax;
  }

  /** The history ID that the application specified, if any. */
  get wanted(): string | undefined {
    return this.#options.history;
  }

  get history(): string | undefined {
    return this.#history ?? this.#options.history;
  }

  /** Builds the request that starts the watch, or resumes it after the last event received. */
  create(watchId: bigint, historyId: string): WatchCreate {
    this.named = historyId;
    this.isCreated = false;
    this.#initialEntries = [];
    this.#initialBytes = 0;
    this.#dropParts();
    const position = this.#position;
    return {
      $typeName: "quorate.v1.WatchCreate",
      watchId,
      path: wirePath(this.#path),
      recursive: this.#options.recursive ?? false,
      startRevision: position === undefined ? 0n : int64("fromRevision", position + 1),
      initial: position === undefined && (this.#options.initial ?? false),
      previous: this.#options.previous ?? false,
      exclude: excludedBy(this.#options.events),
      progress: true,
      historyId,
      sharedReplies: true,
      heartbeats: this.isAwaited,
      ...(this.#awaitedLock && { notifyAcquired: true, lock: lockRequest(this.#awaitedLock.mode) }),
    };
  }

  /** Called when the server reports that the watched entry holds its lock. */
  acquired(): void {
    this.#awaitedLock?.onAcquired();
    this.#awaitedLock = undefined;
  }

  /** Records the history ID that a server reported; "" for none. */
  setHistory(history: string): void {
    if (history !== "") this.#history = history;
  }

  /**
   * Called when the server has created the watch. Unless an initial snapshot follows, `revision` is its
   * starting position, provided that the client has sent no write in the meantime.
   */
  created(revision: number): void {
    this.futureSinceMs = undefined;
    this.rejections = 0;
    this.isCreated = true;
    this.served();
    const { initial, start } = this.#options;
    if (this.#position !== undefined || initial === true) return;
    if (start?.hasWrites) {
      void this.#restartBeforeWrites(start, revision);
      return;
    }
    start?.stop();
    this.#position = revision;
  }

  async #restartBeforeWrites(start: WatchStart, revision: number): Promise<void> {
    this.#feed.pause(this);
    const position = await start.decide(revision);
    if (this.#over !== undefined) return;
    this.#position = position;
    this.#feed.resume(this);
  }

  /**
   * No node serves the watch at present; if that lasts too long, the watch ends. `lastError` is the reason,
   * if known.
   */
  unserved(lastError?: QuorateError): void {
    if (lastError !== undefined) this.#lastError = mostInformativeError(this.#lastError, lastError);
    const requestedMs = this.#options.unservedTimeoutMs ?? bounds.watchUnservedMs;
    const waitsForever = !Number.isFinite(requestedMs);
    if (this.#over !== undefined || this.#unserved !== undefined) return;
    // Even a watch without a timeout fails if all reachable nodes have a different history ID.
    if (waitsForever && this.#lastError?.code !== "HISTORY_CHANGED") return;
    const timeoutMs = waitsForever ? bounds.watchUnservedMs : requestedMs;
    this.#unserved = new Deadline(timeoutMs, () => {
      this.#unserved = undefined;
      if (waitsForever && this.#lastError?.code !== "HISTORY_CHANGED") return;
      this.end(gaveUp(`watch ${this.#path}: no node served it for ${duration(timeoutMs)}`, this.#lastError));
    });
  }

  /** Cancels the timeout that `unserved` has started. */
  served(): void {
    this.#unserved?.cancel();
    this.#unserved = undefined;
    this.#lastError = undefined;
  }

  initial({ entries, revision, more }: WatchInitial): void {
    if (this.#over !== undefined || this.#position !== undefined) return;
    // Initial entries count as puts.
    const wanted = this.#options.events?.includes("put") === false ? [] : entries;
    for (const wire of wanted) {
      this.#initialEntries.push(new Entry(wire));
      this.#initialBytes += eventBytes({ entry: wire });
    }
    if (this.#initialBytes > bounds.watchInitialBytesMax) {
      const limit = `${bounds.watchInitialBytesMax} bytes`;
      this.end(new TooLarge(`watch ${this.#path}: the initial entries exceed ${limit}`));
      return;
    }
    if (more) return;
    const complete = this.#initialEntries;
    this.#initialEntries = [];
    this.#position = Number(revision);
    for (const entry of complete) {
      this.#push({
        kind: "put",
        path: entry.path,
        entry,
        previous: undefined,
        revision: Number(revision),
        user: entry.user,
        timeMs: entry.timeMs,
        initial: true,
        synthesized: false,
      });
    }
    this.#mark(Number(revision), true);
    this.#checkBounds();
  }

  events({ events, revision, more }: WatchEvents): void {
    const position = this.#position;
    if (this.#over !== undefined || this.#paused || position === undefined) return;
    if (more) {
      this.#keepParts(events);
      return;
    }
    this.#receive(this.#parts.length === 0 ? events : [...this.#parts, ...events], position);
    this.#dropParts();
    this.#reached(Number(revision));
    this.#checkBounds();
  }

  #keepParts(events: readonly Event[]): void {
    for (const event of events) {
      this.#parts.push(event);
      this.#partsBytes += eventBytes(event);
    }
    if (this.#partsBytes <= bounds.watchRevisionBytesMax) return;
    const limit = `${bounds.watchRevisionBytesMax} bytes`;
    this.end(new TooLarge(`watch ${this.#path}: the events of one revision exceed ${limit}`));
  }

  #dropParts(): void {
    this.#parts = [];
    this.#partsBytes = 0;
  }

  #receive(events: readonly Event[], position: number): void {
    for (const event of events) {
      const wire = event.entry;
      if (wire === undefined || Number(wire.modRevision) <= position) continue;
      const change = {
        path: wire.path,
        previous: entryOf(event.previous),
        revision: Number(wire.modRevision),
        user: wire.user,
        timeMs: timeOf(wire),
        initial: false,
        synthesized: false,
      };
      if (event.kind === EventKind.PUT) this.#push({ kind: "put", entry: new Entry(wire), ...change });
      else this.#push({ kind: "delete", entry: undefined, ...change });
    }
  }

  /** Handles a progress response: all events up to `revision` have been delivered. */
  progress(revision: number): void {
    if (this.#paused || this.#position === undefined || this.#over !== undefined) return;
    this.#reached(revision);
    this.#mark(this.#position, false);
  }

  /** Buffers a progress notification; `initial` marks the end of the initial entries. */
  #mark(revision: number, initial: boolean): void {
    if (this.#options.progress !== true) return;
    // A lagging consumer needs only the latest progress notification.
    const { last } = this.#buffer;
    const before = last?.kind === "progress" ? last : undefined;
    const mark: WatchProgress = { kind: "progress", revision, initial: initial || before?.initial === true };
    if (before === undefined) this.#push(mark);
    else this.#buffer.replaceLast(mark);
  }

  #reached(revision: number): void {
    if (this.#position === undefined || revision <= this.#position) return;
    this.#position = revision;
  }

  /** Ends the iteration once the buffer is drained, throwing `error` if one is given. */
  end(error: QuorateError | undefined): void {
    if (this.#over !== undefined) return;
    this.#over = { error };
    this.served();
    this.#forget?.();
    this.#options.start?.stop();
    this.#initialEntries = [];
    this.#dropParts();
    for (const waiter of this.#waiters.splice(0)) {
      if (error === undefined) waiter.resolve({ done: true, value: undefined });
      else waiter.reject(error);
    }
    this.#feed.remove(this);
    this.#options.onEnd?.(error);
  }

  next(): Promise<IteratorResult<Delivered>> {
    const event = this.#buffer.take();
    if (event !== undefined) {
      this.#resumeFeed();
      return Promise.resolve({ done: false, value: event });
    }
    if (this.#over !== undefined) {
      const { error } = this.#over;
      // The error is thrown once; after that, the iterator is done.
      this.#over = { error: undefined };
      return error === undefined ? Promise.resolve({ done: true, value: undefined }) : Promise.reject(error);
    }
    return new Promise((resolve, reject) => {
      this.#waiters.push({ resolve, reject });
    });
  }

  return(): Promise<IteratorResult<Delivered>> {
    this.#leftAt ??= { revision: this.revision };
    this.#buffer.clear();
    this.end(undefined);
    // Discard any pending error, since the consumer has left the loop.
    this.#over = { error: undefined };
    return Promise.resolve({ done: true, value: undefined });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.return();
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  #push(event: Delivered): void {
    const waiter = this.#waiters.shift();
    if (waiter === undefined) this.#buffer.push(event);
    else waiter.resolve({ done: false, value: event });
  }

  /** Resumes delivery only once the buffer is half empty, to avoid pausing and resuming on every event. */
  #resumeFeed(): void {
    if (!this.#paused || !this.#buffer.isHalfEmpty) return;
    this.#paused = false;
    if (this.#over === undefined) this.#feed.resume(this);
  }

  #checkBounds(): void {
    if (this.#paused || !this.#buffer.isFull) return;
    this.#paused = true;
    this.served();
    this.#feed.pause(this);
  }
}

/** Returns the event kinds that the server should filter out. */
function excludedBy(wanted: WatchOptions["events"]): EventKind[] {
  if (wanted === undefined) return [];
  return [
    ...(wanted.includes("put") ? [] : [EventKind.PUT]),
    ...(wanted.includes("delete") ? [] : [EventKind.DELETE]),
  ];
}
