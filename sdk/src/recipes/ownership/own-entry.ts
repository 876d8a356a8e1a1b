import { releaseRequestPath } from "#common/recipes/lock-queues";
import { bounds } from "../../bounds.ts";
import { Fenced, Internal, QuorateError, SessionExpired } from "../../errors/quorate-error.ts";
import type { Entry } from "../../kv/entry.ts";
import type { LockMode } from "../../kv/lock-put.ts";
import { retryTemporary } from "../../process/retry.ts";
import type { AwaitedLock } from "../../watch/watch-event.ts";
import type { QueueEntry } from "./lock-queue.ts";
import type { RecipeClient } from "./recipe-client.ts";

const ACQUIRED = Promise.resolve();

/**
 * Builds the error for a missing queue entry, which either expired with the session or was deleted by another
 * client.
 */
export function goneError(client: RecipeClient, entry: QueueEntry): QuorateError {
  // The client's TTL estimate runs out before the servers' does, so the entry cannot have expired unless
  // `lapsed` is true.
  return client.lapsed
    ? new SessionExpired(`${entry.key}: the session expired, which deleted the entry ${entry.path}`)
    : deletedError(entry);
}

/** Builds the error for a queue entry that was deleted while its session had not expired. */
export function deletedError({ key, path }: QueueEntry): Fenced {
  return new Fenced(`${key}: the entry ${path} was deleted by another client, or its session was revoked`);
}

/**
 * Watches a contender's own queue entry, both while waiting and while holding the key, so that a deletion
 * (for example by an operator) is noticed promptly. Recreating the entry does not restore the contender's
 * place.
 */
export class OwnEntry {
  readonly #client: RecipeClient;
  readonly #entry: QueueEntry;
  /** Aborts the read of the entry after a compaction. */
  #reading: AbortController | undefined;
  readonly #delay: NodeJS.Timeout | undefined;
  #events: AsyncIterator<unknown> | undefined;
  #isStopped = false;
  #gone: QuorateError | undefined;
  #onGone: ((reason: QuorateError) => void) | undefined;
  #releaseRequest: AbortController | undefined;
  /** Resolves once the node has reported that the entry holds its lock, or at once if it held it already. */
  readonly acquired: Promise<void> = ACQUIRED;
  /** Set until then. */
  #waiting: AwaitedLock | undefined;

  /** `mode` is given if the entry has to wait for its lock. */
  constructor(client: RecipeClient, entry: QueueEntry, mode: LockMode | undefined) {
    this.#client = client;
    this.#entry = entry;
    if (mode !== undefined) {
      this.acquired = new Promise((resolve) => {
        const onAcquired = (): void => {
          this.#waiting = undefined;
          resolve();
        };
        this.#waiting = { mode, onAcquired };
      });
      void this.#watch();
    } else this.#delay = setTimeout(() => void this.#watch(), bounds.ownWatchDelayMs);
  }

  /**
   * Sets the listener to call when the entry is deleted or can no longer be watched. If that has already
   * happened, it is called immediately. It is not a setter, for the reason given in `cancelOnAbort`.
   */
  onGone(listener: (reason: QuorateError) => void): void {
    this.#onGone = listener;
    if (this.#gone !== undefined) listener(this.#gone);
  }

  /** Aborted when another client requests the release, with the note of that request. */
  get releaseRequested(): AbortSignal {
    this.#releaseRequest ??= new AbortController();
    return this.#releaseRequest.signal;
  }

  /** Stops watching; the listener is not called any more. */
  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#delay);
    // Avoid an abort signal: creating its error and stack trace would cost more than the rest of a release.
    void this.#events?.return?.();
    this.#reading?.abort();
  }

  async #watch(): Promise<void> {
    const { path, token } = this.#entry;
    let fromRevision = token + 1;
    while (!this.#isStopped) {
      try {
        // No timeout: the session's own clock detects when the entry may have expired.
        const unservedTimeoutMs = Number.POSITIVE_INFINITY;
        const options = {
          fromRevision,
          recursive: true,
          unservedTimeoutMs,
          watchesOwnEntry: true,
          awaitedLock: this.#waiting,
        };
        const events = this.#client.watch(path, options);
        this.#events = events[Symbol.asyncIterator]();
        for await (const event of events) {
          if (event.kind === "delete" && event.path === path) {
            return this.#end(goneError(this.#client, this.#entry));
          }
          this.#checkReleaseRequest(event.entry);
        }
        return;
      } catch (error) {
        if (this.#isStopped) return;
        if (!(error instanceof QuorateError) || error.code !== "COMPACTED")
          return this.#end(this.#unwatched(error));
      }
      // The missed events were compacted: read the entry, then watch from that revision.
      const revision = await this.#readEntry();
      if (revision === undefined) return;
      fromRevision = revision + 1;
    }
  }

  /** Resolves with the revision at which the entry was seen, or undefined once watching has ended. */
  async #readEntry(): Promise<number | undefined> {
    this.#reading = new AbortController();
    const { signal } = this.#reading;
    try {
      const { path, token } = this.#entry;
      const own = await retryTemporary(() => this.#client.kv.read(path, { keysOnly: true, signal }), signal);
      if (own.entry?.createRevision === token) {
        const { nodes } = await retryTemporary(() => this.#client.list(path, { signal }), signal);
        for (const { entry } of nodes) this.#checkReleaseRequest(entry);
        return own.revision;
      }
      this.#end(goneError(this.#client, this.#entry));
    } catch (error) {
      this.#end(this.#unwatched(error));
    }
    return undefined;
  }

  #checkReleaseRequest(entry: Entry | undefined): void {
    const { key, path } = this.#entry;
    if (entry?.path !== releaseRequestPath(path)) return;
    const note = entry.text();
    // Keep this wording: released versions of the recipes print it.
    const message = `${key}: ${entry.user || "somebody"} asks for it${note === "" ? "" : `: ${note}`}`;
    this.#releaseRequest ??= new AbortController();
    this.#releaseRequest.abort(new DOMException(message, "AbortError"));
  }

  /**
   * Builds the error for a failed watch. Without the watch, the contender cannot know whether its entry still
   * exists.
   */
  #unwatched(error: unknown): QuorateError {
    if (error instanceof QuorateError) return error;
    const { key, path } = this.#entry;
    return new Internal(`${key}: cannot watch the entry ${path}`, { cause: error });
  }

  #end(reason: QuorateError): void {
    if (this.#isStopped) return;
    this.#gone = reason;
    this.stop();
    this.#onGone?.(reason);
  }
}
