import { Closed, type QuorateError, SessionExpired } from "../../errors/quorate-error.ts";
import type { LockMode } from "../../kv/lock-put.ts";
import type { Ownership } from "../../kv/options.ts";
import { Deadline } from "../../process/deadline.ts";
import { lazyAbortController } from "../../process/lazy-abort-controller.ts";
import { untilDeadline } from "../../process/timeout.ts";
import { leaveQueue, untilLeft } from "./departure.ts";
import type { Entered } from "./enter-queue.ts";
import { HoldExceeded } from "./hold-limit.ts";
import { beginHold, type HoldEnd, type HoldKind } from "./hold-observer.ts";
import { mutex, queuesOf } from "./lock-queue.ts";
import type { AcquireOptions, HoldLimit, WaitListener } from "./options.ts";
import { deletedError, type OwnEntry } from "./own-entry.ts";
import { recordOwned } from "./owned-keys.ts";
import { type Admitted, type QueueListeners, waitInQueue } from "./queue-wait.ts";
import type { RecipeClient } from "./recipe-client.ts";
import { WaitAccount } from "./wait-account.ts";
import { atMostOnce, whileWaiting } from "./waiting.ts";

/** How a recipe contends for a key, if not as a plain mutex. */
export interface Contention {
  readonly mode?: LockMode;
  /** The entry, if the caller has put it already. The contender removes it if it fails. */
  readonly entered?: Entered;
  /** How metrics describe the ownership. Default "lock". */
  readonly hold?: HoldKind | undefined;
  /** `onWait` is the application's, and comes with its options. */
  readonly listeners?: Omit<QueueListeners, "onWait"> | undefined;
}

/**
 * A queue entry that owns its key. Every contender puts a sequential entry, attached to its session, and the
 * cluster tells it when that holds the lock. An entry's create revision is its fencing token. Each contender
 * watches its own entry, since another client may delete it.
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
  readonly #client: RecipeClient;
  readonly #own: OwnEntry;
  readonly #unsubscribe: () => void;
  readonly #disown: () => void;
  readonly #reportEnd: HoldEnd | undefined;
  /** Created on first use: a signal and its abort reason cost more than the rest of an acquisition. */
  #controller: AbortController | undefined;
  #holdLimit: Deadline | undefined;
  /** Why the ownership was lost; undefined while it is held, and after a release. */
  #loss: QuorateError | undefined;
  /** Whether the release found that another client had deleted the entry. */
  #wasMissing = false;
  /** Resolves once the queue entry is deleted; undefined while the contender still owns the key. */
  #departure: Promise<void> | undefined;

  private constructor(
    client: RecipeClient,
    { entry, own }: Admitted,
    shared: boolean,
    holdMaxMs?: number,
    hold: HoldKind = "lock",
  ) {
    const { key, path, token } = entry;
    this.#reportEnd = beginHold(hold);
    this.#client = client;
    this.#own = own;
    this.key = key;
    this.path = path;
    this.token = token;
    this.shared = shared;
    this.#disown = recordOwned(client, key);
    this.#unsubscribe = client.onLapse((reason) => this.#end(reason));
    if (holdMaxMs !== undefined) this.limitHold(holdMaxMs);
    if (client.lapsed) {
      this.#end(new SessionExpired(`${key}: the session may have expired while the ownership was acquired`));
    }
    own.onGone((reason) => this.#end(reason));
  }

  /**
   * Joins the queue for `key` and resolves once the key is acquired. Leaves the queue and rejects if the
   * signal is aborted (Cancelled), the timeout expires (DeadlineExceeded), another client deletes the entry
   * (Fenced), or the session ends (SessionExpired, HistoryChanged or Closed). With `onlyIfFree`, rejects with
   * Taken instead of waiting.
   */
  static acquire(
    client: RecipeClient,
    key: string,
    value: string | Uint8Array,
    options: AcquireOptions & WaitListener & HoldLimit,
    { mode = mutex, entered, listeners, hold }: Contention = {},
  ): Promise<Contender> {
    const onWait = atMostOnce(options.onWait);
    const account = new WaitAccount(client, options.timeoutMs);
    const queues = queuesOf(key, mode);
    // A caller that listens for the entry also has the timeout, and explains it.
    const onQueued = listeners?.onQueued ?? account.request(key, queues);
    const contend = async (stop: AbortController): Promise<Contender> => {
      const request = { key, queue: queues[0], value, mode, entered };
      const admitted = await waitInQueue(client, request, { ...listeners, onQueued, onWait }, stop);
      const shared = mode.kind === "read" || mode.kind === "semaphore";
      return new Contender(client, admitted, shared, options.holdMaxMs, hold);
    };
    return whileWaiting(client, key, options, contend, account);
  }

  /**
   * Aborted when the ownership is released, the queue entry is deleted, or the session has or may have
   * expired. Reading it checks the session's clock, so a paused process sees the loss before its timers fire.
   */
  get signal(): AbortSignal {
    if (this.#controller === undefined) {
      this.#controller = lazyAbortController(() => this.#client.lapsed);
      if (this.#departure !== undefined) this.#abort();
    }
    return this.#controller.signal;
  }

  /** Why the ownership was or may have been lost; undefined while it is held, and after a release. */
  get loss(): QuorateError | undefined {
    // Reading `lapsed` checks the session's clock, and ends the ownership if the session may have expired.
    if (this.#departure === undefined) void this.#client.lapsed;
    return this.#loss;
  }

  /** Whether the ownership ended by an explicit release rather than by being lost. */
  get isReleased(): boolean {
    return this.#departure !== undefined && this.#loss === undefined;
  }

  /** Aborted when another client requests the release. */
  get releaseRequested(): AbortSignal {
    return this.#own.releaseRequested;
  }

  /** Ends the ownership with HoldExceeded if it is still held `holdMaxMs` from now. */
  limitHold(holdMaxMs: number): void {
    if (this.#departure !== undefined) return;
    this.#holdLimit = new Deadline(holdMaxMs, () => this.#end(new HoldExceeded(this.key, holdMaxMs)));
  }

  /**
   * Waits for work that runs under the ownership. After `holdMaxMs`, ends the ownership and rejects with
   * HoldExceeded, because work that hangs may ignore its signal.
   */
  async supervise<Result>(work: () => Result | Promise<Result>, holdMaxMs?: number): Promise<Result> {
    if (holdMaxMs === undefined) return work();
    return untilDeadline(Promise.resolve(work()), holdMaxMs, () => {
      const reason = new HoldExceeded(this.key, holdMaxMs);
      this.#end(reason);
      return reason;
    });
  }

  /** Gives up the ownership as lost, because its work has not ended in time. */
  forfeit(reason: QuorateError): void {
    this.#end(reason);
  }

  /**
   * Releases the ownership. Resolves when the entry is deleted or the session has ended, in which case the
   * entry is removed within the session's TTL. Rejects with OutcomeUnknown on timeout; the release then
   * continues in the background, and calling this again waits for it.
   */
  release(): Promise<void> {
    return untilLeft(this.#client, this.key, this.#end(this.loss));
  }

  /**
   * Releases the ownership, and resolves with the reason if it had been lost by then, including by a deletion
   * of which this client had not been notified. Never rejects: a release that times out continues in the
   * background.
   */
  async finish(): Promise<QuorateError | undefined> {
    await this.release().catch(() => undefined);
    return this.#loss ?? (this.#wasMissing ? deletedError(this) : undefined);
  }

  /** Ends this client's ownership, and leaves the entry in the queue. */
  detach(): void {
    this.#end(undefined, Promise.resolve());
  }

  #end(loss: QuorateError | undefined, departure?: Promise<void>): Promise<void> {
    if (this.#departure !== undefined) return this.#departure;
    this.#loss = loss;
    this.#departure = departure ?? this.#client.work.releaseAfterUse(this, () => this.#leave());
    this.#disown();
    this.#unsubscribe();
    this.#own.stop();
    this.#holdLimit?.cancel();
    this.#reportEnd?.(loss);
    this.#abort();
    return this.#departure;
  }

  #leave(): Promise<void> {
    return leaveQueue(this.#client, this, () => {
      this.#wasMissing = true;
    });
  }

  #abort(): void {
    this.#controller?.abort(this.#loss ?? released(this.key));
  }
}

/** Builds the abort reason of a release, without a stack trace, which would cost as much as the release. */
function released(key: string): Closed {
  const { stackTraceLimit } = Error;
  // Unlike an assignment, this does not throw under --frozen-intrinsics.
  Reflect.set(Error, "stackTraceLimit", 0);
  const reason = new Closed(`${key}: released`);
  Reflect.set(Error, "stackTraceLimit", stackTraceLimit);
  return reason;
}
