import { bounds } from "../bounds.ts";
import type { WatchStart } from "../connection/watch-starts.ts";
import { isTemporary } from "../errors/classification.ts";
import { Cancelled, Compacted, PermissionDenied } from "../errors/quorate-error.ts";
import type { Entry } from "../kv/entry.ts";
import { type WalkedClient, walkSubtree } from "../kv/walk.ts";
import { onceAborted } from "../process/abort-listeners.ts";
import { Handle } from "../process/handle.ts";
import { untilServed } from "../process/retry.ts";
import { KnownKeys } from "./known-keys.ts";
import type { Delivered, Watch, WatchEvent, WatcherOptions, WatchShown } from "./watch-event.ts";

/** The client methods that a relisting watch uses. */
export interface RelistedClient extends WalkedClient {
  /** Opens an ordinary watch, which fails on compaction. */
  plainWatch(path: string, options: WatcherOptions): Watch<Delivered>;
  readonly requestTimeoutMs: number;
}

/** The watched keys at one revision. */
interface State {
  readonly revision: number;
  readonly entries: AsyncIterable<Entry>;
}

/**
 * A watch that recovers from compaction by listing the keys again.
 *
 * Invariant: `#known` holds the keys that exist as of `#position`, according to the events consumed so far.
 * At any later revision, the only differences are keys with a mod revision above `#position` (changed) and
 * known keys that are missing (deleted).
 */
export class RelistingWatch extends Handle implements Watch<Delivered> {
  readonly #client: RelistedClient;
  readonly #path: string;
  readonly #options: WatcherOptions;
  /**
   * Whether the watch tracks existing keys, which is needed to detect compacted deletes. A put-only watch
   * tracks them only during a relist.
   */
  readonly #tracksKnownKeys: boolean;
  readonly #started: Promise<boolean>;
  readonly #deliveries: AsyncGenerator<Delivered, void, undefined>;
  readonly #stop = new AbortController();
  /** Stops listening to the caller's signal. */
  readonly #forget: (() => void) | undefined;
  #known: KnownKeys;
  #position: number | undefined;
  #inner: Watch<Delivered> | undefined;
  /** A delete that was taken from `#inner`, and has not been delivered yet. */
  #heldBack: WatchEvent | undefined;
  #history: string | undefined;
  #hasLeft = false;

  constructor(client: RelistedClient, path: string, options: WatcherOptions) {
    super();
    this.#client = client;
    this.#path = path;
    this.#options = options;
    this.#tracksKnownKeys = options.events?.includes("delete") ?? true;
    this.#known = new KnownKeys(path);
    const { signal, start } = options;
    if (start !== undefined) onceAborted(this.#stop.signal, () => start.stop());
    if (signal !== undefined) this.#forget = onceAborted(signal, () => this.#stop.abort(signal.reason));
    // Start immediately, so that the watch covers all changes after this call. Any error is thrown during
    // iteration.
    this.#started = this.#start();
    this.#started.catch(() => start?.stop());
    this.#deliveries = this.#deliver();
  }

  get history(): string | undefined {
    return this.#inner?.history ?? this.#history ?? this.#options.history;
  }

  get revision(): number | undefined {
    if (this.#heldBack !== undefined) return this.#heldBack.revision - 1;
    return this.#inner === undefined ? this.#position : (this.#inner.revision ?? this.#position);
  }

  toJSON(): WatchShown {
    return { path: this.#path, revision: this.revision, history: this.history };
  }

  async next(): Promise<IteratorResult<Delivered>> {
    try {
      return await this.#deliveries.next();
    } catch (error) {
      // After `return()`, ignore the error that the interruption caused.
      if (this.#hasLeft) return { done: true, value: undefined };
      throw error;
    }
  }

  async return(): Promise<IteratorResult<Delivered>> {
    this.#hasLeft = true;
    this.#forget?.();
    this.#stop.abort();
    await this.#inner?.return();
    return await this.#deliveries.return();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.return();
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  async *#deliver(): AsyncGenerator<Delivered, void, undefined> {
    try {
      if (!(await this.#started)) yield* this.#relist();
      for (;;) {
        try {
          yield* this.#follow();
          return;
        } catch (error) {
          if (!(error instanceof Compacted)) throw error;
        }
        // If the watch failed before its initial snapshot was complete, restart the snapshot instead of
        // relisting.
        if (this.#position !== undefined) yield* this.#relist();
      }
    } finally {
      this.#forget?.();
    }
  }

  /**
   * Reads the keys that exist before the first event. Resolves with false if that revision has been
   * compacted.
   */
  async #start(): Promise<boolean> {
    const { initial, fromRevision, knownPaths, start } = this.#options;
    if (fromRevision !== undefined) this.#position = Math.max(0, fromRevision - 1);
    for (const path of knownPaths ?? []) this.#remember(path, 0);
    if (initial === true) return true;
    if (start !== undefined) this.#position = await this.#positionBeforeWrites(start);
    // The keys need not be read if the known paths were given, the watch starts at the first revision, or it
    // delivers only puts.
    if (knownPaths !== undefined || this.#position === 0 || !this.#tracksKnownKeys) return true;
    const position = this.#position;
    for (let at = position; ;) {
      try {
        await this.#learn(at);
        return true;
      } catch (error) {
        if (!(error instanceof Compacted)) throw error;
        if (position === undefined) continue;
        // If `position` is compacted but all later events are retained, read at the next revision instead.
        if (at !== position || error.revision > position + 1) return false;
        at = position + 1;
      }
    }
  }

  /**
   * Returns the revision after which the watch starts, or undefined if the client lacks permission to list
   * the path. In that case the plain watch finds its own start, when it is first iterated.
   */
  async #positionBeforeWrites(start: WatchStart): Promise<number | undefined> {
    const { history, recursive } = this.#options;
    const read = { recursive, limit: 1, keysOnly: true, history, signal: this.#stop.signal };
    try {
      const { revision } = await this.#untilServed(() => this.#client.list(this.#path, read));
      return await start.decide(revision);
    } catch (error) {
      if (error instanceof PermissionDenied) return undefined;
      throw error;
    }
  }

  /**
   * Reads the keys that exist at the watch's position, or at the current revision if it has none. If the
   * position is compacted, reads at the next revision; keys deleted in that revision are then known only from
   * its events.
   */
  async #learn(at: number | undefined): Promise<void> {
    await this.#untilServed(async () => {
      this.#known = new KnownKeys(this.#path);
      const { revision, entries } = await this.#read({ keysOnly: true, revision: at });
      const position = this.#position ?? revision;
      for await (const { path, createRevision, modRevision } of entries) {
        if (modRevision <= position) this.#remember(path, modRevision);
        else if (createRevision <= position) this.#remember(path, 0);
      }
      this.#position = position;
    });
  }

  /** Yields the events after the current position, until the watch hits a compacted revision. */
  async *#follow(): AsyncGenerator<Delivered, void, undefined> {
    const { signal } = this.#stop;
    if (signal.aborted) throw new Cancelled(`watch ${this.#path}: aborted`, { cause: signal.reason });
    const position = this.#position;
    const watch = this.#client.plainWatch(this.#path, {
      ...this.#options,
      ...(position === undefined ? {} : { initial: false, fromRevision: position + 1 }),
      events: this.#tracksKnownKeys ? undefined : ["put"],
    });
    this.#inner = watch;
    try {
      for await (const event of watch) {
        if (event.kind === "put") this.#remember(event.path, event.entry?.modRevision ?? event.revision);
        else if (event.kind === "delete") this.#known.delete(event.path);
        if (event.kind === "progress" || this.#wants("put")) yield event;
        else yield* this.#withoutPuts(event, watch.revision);
      }
    } finally {
      this.#position = watch.revision ?? this.#position;
      this.#history = watch.history ?? this.#history;
      this.#inner = undefined;
    }
  }

  /**
   * Yields each delete once the puts that follow it in its revision have been taken. Otherwise `revision`
   * would lag after the last delete, and a watch that resumed from there would repeat it. `takenRevision` is
   * the revision of the inner watch.
   */
  *#withoutPuts(event: WatchEvent, takenRevision = 0): Generator<WatchEvent, void, undefined> {
    if (event.kind === "delete") {
      const earlier = this.#heldBack;
      this.#heldBack = event;
      if (earlier !== undefined) yield earlier;
    }
    const last = this.#heldBack;
    if (last === undefined || takenRevision < last.revision) return;
    this.#heldBack = undefined;
    yield last;
  }

  /**
   * Yields the differences between the delivered state and the current state, and advances the position to
   * the current revision.
   */
  async *#relist(): AsyncGenerator<WatchEvent, void, undefined> {
    const position = this.#position ?? 0;
    // Track delivered keys even for a put-only watch, so that a retry after an interrupted relist does not
    // repeat them.
    const known = this.#tracksKnownKeys ? this.#known : new KnownKeys(this.#path);
    for (let attempt = 1; ; attempt += 1) {
      const present = new KnownKeys(this.#path);
      let state: State | undefined;
      try {
        state = await this.#untilServed(() => this.#read({ revision: undefined }));
        for await (const entry of state.entries) {
          const { path, modRevision } = entry;
          if (this.#tracksKnownKeys) present.put(path, modRevision);
          const isNew = modRevision > position && known.get(path) !== modRevision;
          if (isNew || this.#tracksKnownKeys) known.put(path, modRevision);
          if (isNew && this.#wants("put")) yield synthesized(path, entry, state.revision);
        }
      } catch (error) {
        // The read was compacted or interrupted. The delivered keys are recorded, so the next read delivers
        // the rest. A read that could not start has already been retried for the watch's timeout.
        if (!(error instanceof Compacted) && !(state !== undefined && isTemporary(error))) throw error;
        if (attempt >= bounds.watchRelistAttemptsMax) throw error;
        continue;
      }
      const { revision } = state;
      for (const path of [...this.#known.paths()]) {
        if (present.get(path) !== undefined) continue;
        this.#known.delete(path);
        if (this.#wants("delete")) yield synthesized(path, undefined, revision);
      }
      this.#position = revision;
      return;
    }
  }

  #remember(path: string, modRevision: number): void {
    if (this.#tracksKnownKeys) this.#known.put(path, modRevision);
  }

  #wants(kind: WatchEvent["kind"]): boolean {
    return this.#options.events?.includes(kind) ?? true;
  }

  async #read(options: {
    readonly keysOnly?: boolean;
    readonly revision: number | undefined;
  }): Promise<State> {
    const read = { ...options, history: this.#options.history, signal: this.#stop.signal };
    if (this.#options.recursive === true) {
      const walk = walkSubtree(this.#client, this.#path, read);
      // Read the first page to learn the revision. Its entries are delivered too.
      const first = await walk.next();
      return { revision: walk.revision ?? 0, entries: prependFirst(first, walk) };
    }
    return await this.#readOne(read);
  }

  async #readOne(read: {
    readonly revision: number | undefined;
    readonly history: string | undefined;
    readonly signal: AbortSignal;
  }): Promise<State> {
    // Use a list to learn the current revision, which a get does not return. Prefer a requested revision,
    // because the list reports the current one regardless.
    const listing = await this.#client.list(this.#path, { ...read, limit: 1, keysOnly: true });
    const revision = read.revision ?? listing.revision;
    const entry = revision === 0 ? undefined : await this.#client.get(this.#path, { ...read, revision });
    return { revision, entries: yieldIfPresent(entry) };
  }

  async #untilServed<T>(read: () => Promise<T>): Promise<T> {
    const { unservedTimeoutMs, signal } = this.#options;
    try {
      const futureTimeoutMs = this.#client.requestTimeoutMs;
      return await untilServed(read, { unservedTimeoutMs, futureTimeoutMs, signal });
    } catch (error) {
      if (!signal?.aborted) throw error;
      throw new Cancelled(`watch ${this.#path}: aborted`, { cause: signal.reason });
    }
  }
}

/** Builds a synthesized event for a relisted key: a put if it has an entry, otherwise a delete. */
function synthesized(path: string, entry: Entry | undefined, revision: number): WatchEvent {
  const { user = "", timeMs } = entry ?? {};
  const change = { path, previous: undefined, revision, user, timeMs, initial: false, synthesized: true };
  return entry === undefined ? { kind: "delete", entry, ...change } : { kind: "put", entry, ...change };
}

async function* prependFirst(
  first: IteratorResult<Entry, unknown>,
  rest: AsyncIterable<Entry>,
): AsyncGenerator<Entry, void, undefined> {
  if (first.done === true) return;
  yield first.value;
  yield* rest;
}

async function* yieldIfPresent(entry: Entry | undefined): AsyncGenerator<Entry, void, undefined> {
  if (entry !== undefined) yield entry;
}
