import { isFinal, isTemporary } from "../../errors/classification.ts";
import { duration } from "../../errors/duration.ts";
import {
  Closed,
  DeadlineExceeded,
  Fenced,
  HistoryChanged,
  InvalidArgument,
  OutcomeUnknown,
  type QuorateError,
  TooLarge,
} from "../../errors/quorate-error.ts";
import { compare } from "../../kv/compare.ts";
import { CompareFailed } from "../../kv/compare-failed.ts";
import type { Entry } from "../../kv/entry.ts";
import { op } from "../../kv/op.ts";
import type { MutationOptions } from "../../kv/options.ts";
import { onAbort, onceAborted } from "../../process/abort-listeners.ts";
import { RejectionWarning } from "../../process/rejection-warning.ts";
import { pause, RETRY_PAUSE_MS, RejectionBackoff } from "../../process/retry.ts";
import { warn } from "../../process/warning.ts";
import { deleteFromSession } from "../ownership/departure.ts";
import { nextSession } from "../ownership/next-session.ts";
import type { SessionClient, SessionSource } from "../ownership/recipe-client.ts";

/** A caller that waits until a value, or a later one, is written. */
interface Waiter {
  readonly version: number;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

/** What the key of a registration needs, and that of a worker does not. */
interface KeyOptions {
  /**
   * Derives a value to write just before the key is released or the client is closed, by which watchers can
   * tell that from an expiry.
   */
  readonly lastValue?: (value: string) => string;
  /** Returns the fence of the first put or of a later one. The key is given up if that is stale. */
  readonly fence?: (isFirst: boolean) => Pick<MutationOptions, "fence">;
}

/** How many of its sessions a key remembers. A recovered cluster can be a few sessions behind. */
const SESSIONS_MAX = 16;

/** The persistent keys maintained by each client, by path. */
const keptBy = new WeakMap<SessionSource, Map<string, PersistentKey>>();

/**
 * Keeps a key in existence across its client's sessions, and recreates it if it is deleted.
 *
 * Invariants: the key is always attached to one of its client's sessions, so it never outlives that session.
 * Its operations run to completion one at a time, so no put can follow the delete. If another writer puts the
 * same key later, that writer keeps it, and this instance's signal is aborted.
 */
export class PersistentKey {
  readonly path: string;
  readonly #sessions: SessionSource;
  readonly #action: string;
  readonly #warning: RejectionWarning;
  readonly #leaving = new AbortController();
  readonly #over = new AbortController();
  readonly #ended: Promise<void>;
  readonly #waiters = new Set<Waiter>();
  #value: string;
  /**
   * `#version` increases with each change of the value. `#writtenVersion` is the last version written on the
   * current session, or 0 if there is none.
   */
  #version = 1;
  #writtenVersion = 0;
  /**
   * Mod revision that the key is expected to have; undefined before the first accepted put, which replaces
   * whatever is there.
   */
  #modRevision: number | undefined;
  /** The latest sessions. The key may still be attached to one that has not expired on the servers. */
  #sessionIds: readonly number[] = [];
  readonly #options: KeyOptions;
  /** The latest revision at which the key was seen to be deleted, or overwritten by another client. */
  #goneRevision = 0;
  /** Whether the same client has created a newer instance for this key. */
  #isReplaced = false;
  /** The last session on which the key may have been put, by this instance or by one that it replaces. */
  #session: SessionClient | undefined;
  #wake: () => void = () => undefined;

  /** `action` is the name of the SDK call, for error messages. */
  constructor(
    sessions: SessionSource,
    action: string,
    path: string,
    value: string,
    options: KeyOptions = {},
  ) {
    this.#options = options;
    this.#sessions = sessions;
    this.#action = action;
    this.#warning = new RejectionWarning(`${action} ${path}: the key cannot be written`);
    this.path = path;
    this.#value = value;
    onAbort(this.#leaving.signal, () => this.#wake());
    const { closing } = sessions.work;
    const forget = onceAborted(closing, () => this.#leaving.abort(closing.reason));
    const kept = keptBy.get(sessions) ?? new Map<string, PersistentKey>();
    keptBy.set(sessions, kept);
    const before = kept.get(path);
    kept.set(path, this);
    this.#ended = this.#keep(before === undefined ? undefined : before.#handOver()).finally(() => {
      forget();
      if (kept.get(path) === this) kept.delete(path);
    });
  }

  /**
   * A new instance ends the client's earlier one for its path before it writes, which a caller with a stale
   * fence must not do. Rejects with Fenced in that case.
   */
  static async checkFence(sessions: SessionSource, path: string, options: MutationOptions): Promise<void> {
    if (!options.fence || !keptBy.get(sessions)?.has(path)) return;
    const client = await sessions.onSession("register", options);
    await client.txn({}, options);
  }

  /** Deletes all keys of a client, and then aborts their signals with `reason`. */
  static releaseAll(sessions: SessionSource, reason: QuorateError): void {
    for (const key of keptBy.get(sessions)?.values() ?? []) key.#leaving.abort(reason);
  }

  /**
   * Aborted once the key is no longer maintained: it was released, another client overwrote it, or its client
   * has ended.
   */
  get signal(): AbortSignal {
    return this.#over.signal;
  }

  /**
   * Resolves once the present value, or a later one, is written. Rejects with the reason when a put is
   * rejected or the key is lost.
   */
  written(): Promise<void> {
    return new Promise((resolve, reject) => {
      if (this.#over.signal.aborted) reject(this.#over.signal.reason);
      else if (this.#writtenVersion >= this.#version) resolve();
      else this.#waiters.add({ version: this.#version, resolve, reject });
    });
  }

  /** Why the last put failed, if it was rejected. */
  get rejection(): QuorateError | undefined {
    return this.#warning.rejection;
  }

  /**
   * The error to report if writing the key times out. It wraps the session's last error in DeadlineExceeded,
   * so that applications that start during an outage know that they can retry.
   */
  get lastError(): QuorateError | undefined {
    const cause = this.#sessions.lastError;
    return cause === undefined ? undefined : new DeadlineExceeded(cause.message, { cause });
  }

  /** The value that the key should have. */
  get value(): string {
    return this.#value;
  }

  /** Changes the value. A rejected put is retried until it succeeds or another value is set. */
  set(value: string): void {
    this.#value = value;
    this.#version += 1;
    this.#wake();
  }

  /**
   * Deletes the key, and resolves once it is gone, possibly with its session. Rejects with OutcomeUnknown
   * when that takes too long; the delete goes on in the background, and another call waits for it again.
   */
  leave(): Promise<void> {
    this.#leaving.abort(new Closed(`${this.path}: given up`));
    const timeoutMs = this.#sessions.requestTimeoutMs;
    return this.#sessions.departures.wait(this.#ended, () => {
      return new OutcomeUnknown(
        `${this.path}: no response to the delete within ${duration(timeoutMs)}; the delete continues in the background`,
      );
    });
  }

  /**
   * Called when the same client creates another PersistentKey for this path. Resolves once this one has
   * stopped writing, since writes within one session cannot be told apart. Returns the session that the key
   * may still be attached to, so that the replacement can delete the key if it fails to take over.
   */
  async #handOver(): Promise<SessionClient | undefined> {
    this.#isReplaced = true;
    this.#leaving.abort(new Fenced(`${this.path}: this client has written the key again`));
    await this.#ended;
    return this.#session;
  }

  async #keep(before: Promise<SessionClient | undefined> | undefined): Promise<void> {
    const { signal } = this.#leaving;
    const inherited = await before;
    try {
      if (inherited !== undefined) await this.#maintainOnSession(inherited);
      while (!signal.aborted) {
        const client = await nextSession(this.#sessions, this.#action, signal);
        await this.#maintainOnSession(client);
      }
      this.#end(signal.reason);
    } catch (error) {
      this.#end(signal.aborted ? signal.reason : error);
      if (inherited === undefined) return;
      this.#writeLast(inherited);
      await this.#deleteFrom(inherited);
    }
  }

  #end(reason: unknown): void {
    // An application that does not listen to the signal would otherwise lose its traffic without a trace.
    if (reason instanceof HistoryChanged) warn(reason.code, `${this.path} is not registered: ${reason}`);
    this.#over.abort(reason);
    for (const { reject } of this.#waiters) reject(reason);
    this.#waiters.clear();
  }

  /** Maintains the key on one session, until the session ends or the key is released. */
  async #maintainOnSession(client: SessionClient): Promise<void> {
    this.#session = client;
    this.#sessionIds = [client.sessionId, ...this.#sessionIds].slice(0, SESSIONS_MAX);
    // The session may belong to a new history, whose revisions are lower.
    this.#goneRevision = 0;
    const forget = onceAborted(this.#leaving.signal, () => {
      if (!this.#isReplaced) this.#writeLast(client);
    });
    const unsubscribe = client.onLapse(() => this.#wake());
    const watching = new AbortController();
    let watched = false;
    try {
      while (isLive(client)) {
        if (this.#isReplaced) return;
        if (this.#leaving.signal.aborted) {
          await this.#deleteFrom(client);
          return;
        }
        if (this.#writtenVersion < this.#version) {
          await this.#write(client);
          if (watched || this.#writtenVersion === 0) continue;
          watched = true;
          void this.#watch(client, watching.signal, () => {
            watched = false;
          });
        } else {
          await new Promise<void>((resolve) => {
            this.#wake = resolve;
          });
        }
      }
    } finally {
      forget();
      unsubscribe();
      watching.abort();
    }
    // A closing client keeps its session while functions run under its locks.
    if (this.#sessions.closed.aborted) void this.#deleteFrom(client);
    // The key was deleted when the session ended.
    this.#writtenVersion = 0;
    if (this.#modRevision !== undefined) this.#modRevision = 0;
  }

  /** Does not wait, because the session applies the write before the delete or the close that follows. */
  #writeLast(client: SessionClient): void {
    const value = this.#options.lastValue?.(this.#value);
    if (value === undefined || (value === this.#value && this.#writtenVersion === this.#version)) return;
    const compares = [compare.lease(this.path).equals(client.sessionId)];
    const then = [op.put(this.path, value, { lease: "session" })];
    client.txn({ compares, then }, { timeoutMs: Number.POSITIVE_INFINITY }).catch(() => undefined);
  }

  /** Whether this object wrote the entry. A restore can have detached it from its session. */
  #isOwn(entry: Entry): boolean {
    return entry.lease === 0 ? entry.text() === this.#value : this.#sessionIds.includes(entry.lease);
  }

  #deleteFrom(client: SessionClient): Promise<void> {
    const spec = {
      compares: [compare.lease(this.path).equals(client.sessionId)],
      then: [op.delete(this.path)],
    };
    return deleteFromSession((options) => client.txn(spec, options));
  }

  /**
   * Writes the current value. Throws if another client has taken over the key, or if the put fails
   * permanently.
   */
  async #write(client: SessionClient): Promise<void> {
    const version = this.#version;
    try {
      const put = client.put(this.path, this.#value, {
        lease: "session",
        ...this.#options.fence?.(this.#modRevision === undefined),
        ...(this.#modRevision === undefined ? {} : { ifModRevision: this.#modRevision }),
        // No timeout: a put that was abandoned with an unknown outcome could be applied after the delete.
        timeoutMs: Number.POSITIVE_INFINITY,
      });
      const { revision } = await this.#warning.of(put);
      this.#modRevision = revision;
      // The watch may have reported the key's deletion before the put's response arrived.
      this.#writtenVersion = this.#goneRevision > revision ? 0 : version;
      this.#settle(version, ({ resolve }) => resolve());
    } catch (error) {
      if (!isLive(client)) return;
      // The session of an abandoned history is being closed.
      if (error instanceof Closed && !this.#sessions.closed.aborted) return pause(RETRY_PAUSE_MS);
      if (error instanceof Fenced) return this.#leaving.abort(error);
      if (error instanceof CompareFailed) {
        const { current } = error;
        if (current !== undefined && !this.#isOwn(current)) {
          throw new Fenced(`${this.path}: another client has overwritten the key`, { cause: error });
        }
        this.#modRevision = current?.modRevision ?? 0;
        return;
      }
      // If an earlier put succeeded, the key itself is valid, so only this value is rejected.
      const isInvalid = error instanceof InvalidArgument || error instanceof TooLarge;
      if (isFinal(error) && !(isInvalid && this.#modRevision !== undefined)) throw error;
      if (!isTemporary(error)) this.#settle(version, ({ reject }) => reject(error));
      await pause(RETRY_PAUSE_MS);
    }
  }

  #settle(version: number, end: (waiter: Waiter) => void): void {
    for (const waiter of this.#waiters) {
      if (waiter.version <= version && this.#waiters.delete(waiter)) end(waiter);
    }
  }

  /**
   * Triggers a conditional put when another client deletes or overwrites the key. The put's result shows which
   * of the two happened. The watch then ends, because it would take the key for deleted, and could miss the
   * next delete if that put were compacted.
   */
  async #watch(client: SessionClient, signal: AbortSignal, onEnd: () => void): Promise<void> {
    const lasting = {
      onCompacted: "relist",
      knownPaths: [this.path],
      mayMove: true,
      unservedTimeoutMs: Number.POSITIVE_INFINITY,
      signal,
    } as const;
    const backoff = new RejectionBackoff();
    for (;;) {
      try {
        const fromRevision = (this.#modRevision ?? 0) + 1;
        for await (const { entry, revision } of client.watch(this.path, { ...lasting, fromRevision })) {
          backoff.reset();
          if (entry?.lease === client.sessionId) continue;
          this.#goneRevision = revision;
          this.#writtenVersion = 0;
          onEnd();
          this.#wake();
          return;
        }
      } catch (error) {
        // Stop if aborted, or if the client was closed or the history ID changed, which the session reports.
        // Retry other errors, since a revoked permission may be restored.
        if (signal.aborted || isFinal(error)) return;
        await backoff.wait(error);
      }
    }
  }
}

function isLive({ state }: SessionClient): boolean {
  return state === "connected" || state === "suspended";
}
