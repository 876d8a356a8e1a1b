import { allContenders } from "#common/recipes/lock-contenders";
import type { Entry } from "../../kv/entry.ts";
import { runWithoutLock } from "../../kv/missing-lock.ts";
import type { CallOptions } from "../../process/call-options.ts";
import { within } from "../../process/timeout.ts";
import { Contender } from "../ownership/contender.ts";
import { Held } from "../ownership/held.ts";
import { Taken } from "../ownership/lock-queue.ts";
import type { QueueListeners } from "../ownership/queue-wait.ts";
import type { RecipeClient } from "../ownership/recipe-client.ts";
import type { RunningWork } from "../ownership/running-work.ts";
import { runCallback } from "./web-lock-callback.ts";
import { nameOfSegment, segmentOfName } from "./web-lock-names.ts";
import { notSupported, readRequest, type WebLockMode, type WebLockOptions } from "./web-lock-request.ts";

/** The longest key, in bytes of UTF-8. A path has 1,024, and an entry with a release request adds 31. */
const KEY_BYTES_MAX = 993;

/** A lock that a `LockManager` has granted. Pass it as the `fence` of the callback's writes. */
export class WebLock extends Held {
  /** The name that was requested. */
  readonly name: string;
  /** The mode that was requested. */
  readonly mode: WebLockMode;
  readonly #signal: AbortSignal;

  constructor(contender: Contender, signal: AbortSignal, name: string, mode: WebLockMode) {
    super(contender);
    this.#signal = signal;
    this.name = name;
    this.mode = mode;
  }

  /** Aborted once the lock has been released or may have been lost, or the client is being closed. */
  override get signal(): AbortSignal {
    return this.#signal;
  }
}

/** A held lock or a pending request. */
export interface WebLockInfo {
  /** The name of the lock. */
  name: string;
  /** The mode that was requested. */
  mode: WebLockMode;
  /** The ID of the client's session, in decimal. */
  clientId: string;
}

/** The locks of a directory, across all clients. */
export interface WebLockSnapshot {
  /** The locks that are held. */
  held: WebLockInfo[];
  /** The requests that wait, in the order in which each name will be granted. */
  pending: WebLockInfo[];
}

/** What a lock manager needs of its client. */
interface ManagerClient {
  readonly requestTimeoutMs: number;
  readonly work: RunningWork;
  /** Starts an acquisition on the current session, in the order of the calls. */
  routeAcquire<T>(
    action: string,
    options: CallOptions,
    begin: (client: RecipeClient) => Promise<T>,
  ): Promise<T>;
  /** Reads the names of all keys below a path. */
  walk(path: string): AsyncIterable<Entry>;
}

/**
 * The standard Web Locks API, as in `navigator.locks`, for all clients that use the same directory. Each name
 * is a read-write lock in that directory.
 *
 * @example
 * const locks = quorate.lockManager("/locks/shop");
 * await locks.request("catalogue", (lock) => quorate.put("/catalogue", "new", { fence: lock }));
 */
export class LockManager {
  /** @internal */
  static readonly tracedAs = "lockManager";
  readonly #client: ManagerClient;
  readonly #directory: string;
  /** The changes of queues that are not confirmed yet. Reads do not wait for them, but `query` must. */
  readonly #unconfirmed = new Set<Promise<unknown>>();
  /** For each key, resolves when none of the shared requests so far is waiting any more. */
  readonly #readers = new Map<string, Promise<unknown>>();

  constructor(client: ManagerClient, directory: string) {
    this.#client = client;
    this.#directory = directory;
  }

  /**
   * Waits without a time limit for the exclusive lock of this name, runs `callback`, releases the lock, and
   * settles like the callback. If the lock is or may have been lost, it aborts `lock.signal` and rejects at
   * once with that signal's reason. The callback may still be running then: stop its work, or exit.
   * After the client's `close()`, it rejects only once the callback has settled.
   * Rejects with TypeError for an invalid argument, and with NotSupportedError for a name that begins with
   * "-" or does not fit in a path.
   */
  request<Result>(name: string, callback: (lock: WebLock) => Result): Promise<Awaited<Result>>;
  /** Requests a lock with a `mode` or a `signal`. Rejects with NotSupportedError for `steal`. */
  request<Result>(
    name: string,
    options: WebLockOptions & { readonly ifAvailable?: false | undefined },
    callback: (lock: WebLock) => Result,
  ): Promise<Awaited<Result>>;
  /** With `ifAvailable`, the callback gets null if the request would have to wait. */
  request<Result>(
    name: string,
    options: WebLockOptions,
    callback: (lock: WebLock | null) => Result,
  ): Promise<Awaited<Result>>;
  async request(...given: unknown[]): Promise<unknown> {
    const request = readRequest(given);
    const { name, mode, signal, callback } = request;
    let contender: Contender;
    try {
      contender = await this.#acquire(request);
    } catch (error) {
      if (error instanceof Taken) return runWithoutLock((lock) => callback(lock));
      throw signal?.aborted ? signal.reason : error;
    }
    if (signal?.aborted) {
      this.#track(contender.finish());
      throw signal.reason;
    }
    return runCallback(this.#client.work, contender, (stop) =>
      callback(new WebLock(contender, stop, name, mode)),
    );
  }

  /** Returns the held locks and pending requests of all clients, after this manager's earlier calls. */
  async query(): Promise<WebLockSnapshot> {
    const directory = this.#directory;
    await within(Promise.all(this.#unconfirmed), `query ${directory}`, {}, this.#client.requestTimeoutMs);
    const entries: Entry[] = [];
    for await (const entry of this.#client.walk(directory)) if (entry.lease !== 0) entries.push(entry);
    const snapshot: WebLockSnapshot = { held: [], pending: [] };
    for (const { key, state, kind, entry } of allContenders(entries)) {
      if (!["read", "write", "etcd"].includes(kind) || key.lastIndexOf("/") !== directory.length) continue;
      const name = nameOfSegment(key.slice(directory.length + 1));
      const mode = kind === "read" ? "shared" : "exclusive";
      snapshot[state === "holds" ? "held" : "pending"].push({ name, mode, clientId: String(entry.lease) });
    }
    return snapshot;
  }

  #acquire({ name, mode, ifAvailable, signal }: ReturnType<typeof readRequest>): Promise<Contender> {
    const key = `${this.#directory}/${segmentOfName(name)}`;
    if (Buffer.byteLength(key) > KEY_BYTES_MAX) {
      throw notSupported(`the name is too long: with its directory, it must fit in ${KEY_BYTES_MAX} bytes`);
    }
    let onQueued = (): void => undefined;
    const queued = new Promise<void>((resolve) => {
      onQueued = resolve;
    });
    const listeners: QueueListeners = { onQueued, onLeave: (removal) => this.#track(removal) };
    // A request that must not wait for the lock must not wait indefinitely for a new session either.
    const timeoutMs = ifAvailable ? this.#client.requestTimeoutMs : undefined;
    const lockMode = { kind: mode === "shared" ? "read" : "write", onlyIfFree: ifAvailable } as const;
    const acquiring = this.#client.routeAcquire("request", { signal, timeoutMs }, (client) =>
      Contender.acquire(client, key, "", { signal }, { mode: lockMode, listeners }),
    );
    this.#track(Promise.race([queued, acquiring]));
    return mode === "shared" ? this.#inOrder(key, acquiring) : acquiring;
  }

  /**
   * Delays a reader's grant until those of the earlier readers. They are due too, because whatever is ahead
   * of them was also ahead of this one, but their notifications may arrive after its response.
   */
  async #inOrder(key: string, acquiring: Promise<Contender>): Promise<Contender> {
    const earlier = this.#readers.get(key);
    const settled = Promise.allSettled([earlier, acquiring]).then(() => {
      if (this.#readers.get(key) === settled) this.#readers.delete(key);
    });
    this.#readers.set(key, settled);
    const contender = await acquiring;
    await settled;
    return contender;
  }

  #track(change: Promise<unknown>): void {
    const forget = (): boolean => this.#unconfirmed.delete(settled);
    const settled: Promise<unknown> = change.then(forget, forget);
    this.#unconfirmed.add(settled);
  }
}
