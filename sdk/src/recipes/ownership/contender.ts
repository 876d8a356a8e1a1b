import {
  Closed,
  DeadlineExceeded,
  Fenced,
  type QuorateError,
  SessionExpired,
} from "../../errors/quorate-error.js";
import type { Ownership } from "../../kv/options.js";
import { lazyAbortController } from "../../process/lazy-abort-controller.js";
import { untilDeadline } from "../../process/timeout.js";
import { leaveQueue, untilLeft } from "./departure.js";
import type { AcquireOptions, WaitListener } from "./options.js";
import { OwnEntry } from "./own-entry.js";
import { noteOwned } from "./owned-keys.js";
import type { QueueEntry } from "./queue.js";
import type { QueueClient } from "./queue-client.js";
import { awaitsNotification, enterQueue, exclusiveTurn, type Turn, waitForTurn } from "./turn.js";
import { atMostOnce, whileWaiting } from "./waiting.js";

/**
 * A queue entry that owns its key. Every contender puts a sequential entry, attached to its session. The
 * first entry owns the key; with shared ownership, so does every entry that no conflicting one precedes. An
 * entry's create revision is its fencing token. Each contender watches its own entry, since another client
 * may delete it.
 *
 * Once an owner is notified of a loss or a possible loss, its entry is removed, so that the next contender
 * gets the key even if the session survives.
 */
export class Contender implements Ownership {
  readonly key: string;
  readonly token: number;
  /** Whether others may own the key at the same time. */
  readonly shared: boolean;
  /** The path of the contender's queue entry. */
  readonly path: string;
  readonly #client: QueueClient;
  /** Checks the session's clock on access, so that a paused process sees the loss before its timers fire. */
  readonly #lost = lazyAbortController(() => this.#client.lapsed);
  readonly #own: OwnEntry;
  readonly #unsubscribe: () => void;
  readonly #disown: () => void;
  #isReleased = false;
  /** Resolves once the queue entry is deleted; undefined while the contender still owns the key. */
  #departure: Promise<void> | undefined;

  private constructor(client: QueueClient, { key, path, token }: QueueEntry, own: OwnEntry, shared: boolean) {
    this.#client = client;
    this.#own = own;
    this.key = key;
    this.path = path;
    this.token = token;
    this.shared = shared;
    this.#disown = noteOwned(client, key);
    this.#unsubscribe = client.onLapse((reason) => this.#lose(reason));
    if (client.lapsed) {
      this.#lose(new SessionExpired(`${key}: the session may have expired while the ownership was acquired`));
    }
    own.onGone = (reason) => this.#lose(reason);
  }

  /**
   * Joins the queue for `key` and resolves once the key is acquired. Leaves the queue and rejects if the
   * signal is aborted (Cancelled), the timeout expires (DeadlineExceeded), another client deletes the entry
   * (Fenced), or the session ends (SessionExpired, HistoryChanged or Closed).
   */
  static acquire(
    client: QueueClient,
    key: string,
    value: string | Uint8Array,
    options: AcquireOptions & WaitListener,
    turn: Turn = exclusiveTurn,
  ): Promise<Contender> {
    const onWait = atMostOnce(options.onWait);
    const contend = (stop: AbortController): Promise<Contender> =>
      Contender.contend(client, key, value, stop, { ...turn, onWait });
    return whileWaiting(client, key, options, contend, [key, ...turn.others]);
  }

  /** Like `acquire`, but waits until `stop` is aborted. Deleting the queue entry also aborts `stop`. */
  static async contend(
    client: QueueClient,
    key: string,
    value: string | Uint8Array,
    stop: AbortController,
    turn: Turn = exclusiveTurn,
  ): Promise<Contender> {
    const entered = await enterQueue(client, key, value, stop.signal, turn);
    const { entry } = entered;
    const own = new OwnEntry(client, entry, awaitsNotification(entered, turn));
    own.onGone = (reason) => void leftQueue(client, entry, stop.signal).then(() => stop.abort(reason));
    try {
      await waitForTurn(client, entered, stop.signal, turn, own.turn);
      stop.signal.throwIfAborted();
      return new Contender(client, entry, own, turn.shared);
    } catch (error) {
      own.stop();
      const left = leftQueue(client, entry, stop.signal);
      if (error instanceof Fenced && !stop.signal.aborted) await left;
      throw error;
    }
  }

  /**
   * Aborted when the ownership is released, the queue entry is deleted, or the session has or may have
   * expired.
   */
  get signal(): AbortSignal {
    return this.#lost.signal;
  }

  /** Whether the ownership ended by an explicit release rather than by being lost. */
  get isReleased(): boolean {
    return this.#isReleased;
  }

  /** Aborted when another client requests the release. */
  get releaseRequested(): AbortSignal {
    return this.#own.releaseRequested;
  }

  /**
   * Releases the ownership. Resolves when the entry is deleted or the session has ended, in which case the
   * entry is removed within the session's TTL. Rejects with OutcomeUnknown on timeout; the release then
   * continues in the background, and calling this again waits for it.
   */
  release(): Promise<void> {
    this.#isReleased ||= !this.signal.aborted;
    return untilLeft(this.#client, this.key, this.#lose(new Closed(`${this.key}: released`)));
  }

  #lose(reason: QuorateError): Promise<void> {
    if (this.#departure === undefined) this.#disown();
    this.#departure ??= leaveQueue(this.#client, this);
    this.#lost.abort(reason);
    this.#unsubscribe();
    this.#own.stop();
    return this.#departure;
  }
}

/**
 * Leaves the queue and waits for the response, bounded by `signal` and the request timeout. The response
 * distinguishes a deleted entry from a revoked session, whose error takes precedence.
 */
function leftQueue(client: QueueClient, entry: QueueEntry, signal: AbortSignal): Promise<void> {
  const unanswered = (): QuorateError => new DeadlineExceeded(`${entry.key}: no response`);
  const left = leaveQueue(client, entry);
  return untilDeadline(left, client.requestTimeoutMs, unanswered, signal).catch(() => undefined);
}
