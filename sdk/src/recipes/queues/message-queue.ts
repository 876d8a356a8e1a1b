import { QueuePaths } from "#common/recipes/message-queues";
import { countMessages, type ListQueuePage } from "#common/recipes/queue-count";
import { bounds } from "../../bounds.js";
import type { ClusterClock } from "../../cluster/cluster-clock.js";
import { isFinal, isTemporary } from "../../errors/classification.js";
import { withUnknownOutcome } from "../../errors/error-class.js";
import { inCall } from "../../errors/in-call.js";
import {
  OutcomeUnknown,
  OwnershipLost,
  type QuorateError,
  QuotaExceeded,
} from "../../errors/quorate-error.js";
import { thrownText } from "../../errors/thrown-text.js";
import { compare } from "../../kv/compare.js";
import { op } from "../../kv/op.js";
import type { ListOptions, MutationOptions, PutOptions } from "../../kv/options.js";
import type { Listing, PutOutcome, TxnOutcome } from "../../kv/outcome.js";
import type { TxnOp, TxnSpec } from "../../kv/txn.js";
import { abortWith, onceAborted } from "../../process/abort-listeners.js";
import type { CallOptions } from "../../process/call-options.js";
import { Deadline } from "../../process/deadline.js";
import type { Departures } from "../../process/departures.js";
import { Handle } from "../../process/handle.js";
import { lazyAbortController } from "../../process/lazy-abort-controller.js";
import { RejectionWarning } from "../../process/rejection-warning.js";
import { pause, RETRY_PAUSE_MS, retryTemporary } from "../../process/retry.js";
import { timeLeft } from "../../process/time-left.js";
import { within } from "../../process/timeout.js";
import type { SubtreeStat } from "../../space/space.js";
import { isCancellation } from "../ownership/cancellation.js";
import type { AcquireOptions } from "../ownership/options.js";
import type { QueueClient, WorkSource } from "../ownership/queue-client.js";
import type { OwnedWork } from "../ownership/run-while-owned.js";
import { whileWaiting } from "../ownership/waiting.js";
import { queueCalls } from "./arguments.js";
import { type Claim, countedAttempts, giveBack } from "./claim.js";
import { Message } from "./message.js";
import type { ConsumeOptions, MessageOptions, QueueCount, QueueOptions, SendOptions } from "./options.js";
import { Claimant } from "./receive.js";

/** The longest time before a message is delivered again, in milliseconds. */
const RETRY_DELAY_MAX_MS = 3_600_000;

/** The page size of `count`, in keys. It is the most that a node returns, since a page has no values. */
const COUNT_PAGE_NODES = 10_000;

/** The client methods that a message queue uses, besides the session. */
export interface MessageClient {
  list(path: string, options?: ListOptions): Promise<Listing>;
  put(path: string, value: string | Uint8Array, options?: PutOptions): Promise<PutOutcome>;
  txn(spec: TxnSpec, options?: MutationOptions): Promise<TxnOutcome>;
  stat(path: string, options?: CallOptions): Promise<SubtreeStat>;
}

/**
 * A message queue with at-least-once delivery. A message is redelivered until a receiver acknowledges it with
 * `done`.
 *
 * Invariant: a sent message stays in the queue or among the dead letters until its receiver calls `done`. No
 * other receiver gets it while that receiver's session is alive.
 *
 * @example
 * const mail = quorate.queue("/queues/mail");
 * await mail.send("to Ann");
 * await mail.consume(async (signal, message) => deliver(message.text(), { signal }));
 */
export class MessageQueue extends Handle {
  readonly #client: MessageClient;
  readonly #sessions: WorkSource;
  /** Due times use the servers' clocks, so that a wrong clock on the sender does not affect delivery. */
  readonly #clock: ClusterClock;
  readonly #paths: QueuePaths;
  readonly #attemptsMax: number;
  readonly #lengthMax: number;
  /** For each session, the object that claims messages on behalf of its receivers. */
  readonly #claimants = new WeakMap<QueueClient, Claimant>();
  /** How many messages may be sent before the length is measured again. */
  #credit = 0;
  /** Set while a read of the queue's length is in flight. */
  #measuring: Promise<void> | undefined;
  /** Why the last measurement failed. */
  #lastError: QuorateError | undefined;

  constructor(
    client: MessageClient,
    sessions: WorkSource,
    clock: ClusterClock,
    root: string,
    options: QueueOptions,
  ) {
    super();
    this.#clock = clock;
    this.#client = client;
    this.#sessions = sessions;
    this.#paths = new QueuePaths(root);
    this.#attemptsMax = options.attemptsMax ?? 10;
    this.#lengthMax = options.lengthMax ?? bounds.queueLengthMax;
  }

  toJSON(): Readonly<Record<string, unknown>> {
    return { path: this.#paths.root };
  }

  /**
   * Adds a message to the queue, and resolves with its path. Rejects with QuotaExceeded if the queue is full.
   * Rejects with OutcomeUnknown if the message may have been added, in which case sending it again may
   * duplicate it.
   */
  async send(
    ...args: [value: string | Uint8Array, options?: SendOptions]
  ): Promise<{ readonly path: string }> {
    return inCall("queue.send", this.#send(...queueCalls.send(...args)));
  }

  async #send(
    value: string | Uint8Array,
    { priority = 0, delayMs = 0, ...mutation }: SendOptions,
  ): Promise<{ readonly path: string }> {
    const left = timeLeft({ timeoutMs: await this.#admit(mutation) });
    const lane =
      delayMs === 0
        ? this.#paths.readyLane(priority)
        : this.#paths.laterLane({
            dueMs: (await this.#clock.now()) + delayMs,
            priority,
            deliveries: 0,
            interruptions: 0,
          });
    const { path } = await this.#client.put(lane, value, { ...mutation, ...left(), sequential: true });
    return { path };
  }

  /**
   * Returns an operation that sends a message as part of a transaction: pass it in `then` of `txn`, or to
   * `tx.add` in `transact`. The message is sent if and only if the transaction commits, so a compare on a key
   * of your own makes the send idempotent. `lengthMax` does not apply to it. A transaction takes one
   * message for each queue and priority.
   *
   * @example
   * await quorate.txn({
   *   compares: [compare.version("/orders/7").equals(0)],
   *   then: [op.put("/orders/7", order), mail.sendOp("order 7")],
   * });
   */
  sendOp(...args: [value: string | Uint8Array, options?: MessageOptions]): TxnOp {
    const [value, { priority = 0 }] = queueCalls.sendOp(...args);
    return op.put(this.#paths.readyLane(priority), value, { sequential: true });
  }

  /** Waits for a message. `timeoutMs` limits the wait, which is unlimited by default. */
  async receive(...args: [options?: AcquireOptions]): Promise<Message> {
    const [options] = queueCalls.receive(...args);
    const { closed } = this.#sessions;
    const { message } = await this.#receive("queue.receive", options, () => closed.aborted);
    // The end of the session would also return the message, but would not record the shutdown.
    const forget = onceAborted(closed, () => void message[Symbol.asyncDispose]().catch(() => undefined));
    onceAborted(message.signal, forget);
    return message;
  }

  /** `action` is the name of the public call, for error messages. For `isShuttingDown`, see `Delivery`. */
  async #receive(
    action: string,
    { signal, timeoutMs = Number.POSITIVE_INFINITY }: AcquireOptions,
    isShuttingDown: () => boolean,
  ): Promise<Received> {
    const deadline = new Deadline(timeoutMs);
    try {
      const client = await this.#sessions.onSession(action, { signal, timeoutMs });
      for (;;) {
        const waiting = { signal, timeoutMs: deadline.leftMs };
        const claiming = whileWaiting(client, this.#paths.root, waiting, (stop) =>
          this.#next(client, stop.signal, isShuttingDown),
        );
        const { message, claim } = await inCall(action, claiming);
        const counted = countedAttempts(claim, this.#attemptsMax);
        if (counted <= this.#attemptsMax) return { message, counted };
        const reason = claim.followsInterruption
          ? "the consumer was shut down"
          : "no receiver reported an outcome";
        await message.retry({ reason, ...waiting }).finally(() => message[Symbol.asyncDispose]());
      }
    } finally {
      deadline.cancel();
    }
  }

  /**
   * Runs `work` on one message at a time. If `work` returns, the message is acknowledged, even if its signal
   * was aborted; so unfinished work must throw, for example with `signal.throwIfAborted()`. If `work` throws,
   * the message is redelivered later. If it throws after `signal` was aborted or the client was closed, that is
   * a shutdown; see `attemptsMax`. Resolves after `countMax` messages, or when `signal` is aborted
   * and the current work has returned. If no node responds at that point, the last outcome is reported in the
   * background. Rejects if the client is closed, or if permission is denied or storage is full before the
   * first message is received (receiving writes two keys). If that happens later, the call waits and emits a
   * process warning. Inside the function of a lock, it also stops when that lock is lost.
   */
  async consume(...args: [work: OwnedWork<Message, unknown>, options?: ConsumeOptions]): Promise<void> {
    const [, { signal, concurrency = 1, countMax = Number.POSITIVE_INFINITY, ...failing }] =
      queueCalls.consume(...args);
    const { closed, departures, work } = this.#sessions;
    const stop = new AbortController();
    const forgetSignal = abortWith(stop, signal === undefined ? [] : [signal]);
    // After such a loss, the writes of `work` would fail for one message after another.
    const forgetLocks = work.onEnclosingLoss((reason) => stop.abort(reason));
    const warning = new RejectionWarning(`queue.consume ${this.#paths.root}: cannot receive messages`);
    // A lost lock is no shutdown: the message's work may have caused it, for example by hanging.
    const isShuttingDown = (): boolean =>
      stop.signal.aborted ? !(stop.signal.reason instanceof OwnershipLost) : closed.aborted;
    const shared = { stopped: stop.signal, isShuttingDown, failing, departures, warning };
    const consuming = { ...shared, work: work.protect(args[0]), hasBegun: false, left: countMax };
    const consumers = Array.from({ length: concurrency }, () => this.#consume(consuming));
    const ends = await Promise.allSettled(consumers);
    forgetSignal();
    forgetLocks();
    const failed = ends.find((end) => end.status === "rejected");
    if (failed !== undefined) throw consuming.hasBegun ? withUnknownOutcome(failed.reason) : failed.reason;
  }

  /**
   * Counts the messages at one revision. This reads the key of every message, which takes about 10 ms per
   * thousand.
   */
  async count(...args: [options?: CallOptions]): Promise<QueueCount> {
    return inCall("queue.count", this.#count(...queueCalls.count(...args)));
  }

  async #count(options: CallOptions): Promise<QueueCount> {
    const left = timeLeft(options);
    const names = { recursive: true, keysOnly: true, limit: COUNT_PAGE_NODES };
    const list: ListQueuePage = (page) =>
      this.#client.list(this.#paths.root, { ...options, ...left(), ...page, ...names });
    return (await countMessages(this.#paths, list, () => this.#clock.now())).count;
  }

  /**
   * Returns all dead letters to the queue, as new messages with the same priorities. Resolves with their
   * number.
   */
  async redrive(...args: [options?: CallOptions]): Promise<number> {
    return inCall("queue.redrive", this.#redrive(...queueCalls.redrive(...args)));
  }

  async #redrive(options: CallOptions): Promise<number> {
    const left = timeLeft(options);
    const { dead } = this.#paths;
    let count = 0;
    let after: string | undefined;
    for (;;) {
      const { nodes, more } = await this.#client.list(dead, {
        ...options,
        ...left(),
        limit: bounds.listPageNodes,
        after,
      });
      for (const { path, entry } of nodes) {
        after = path;
        if (entry === undefined) continue;
        const compares = [compare.modRevision(path).equals(entry.modRevision)];
        const put = op.put(this.#paths.readyLane(this.#paths.priorityOfDead(path)), entry.value, {
          sequential: true,
        });
        const { succeeded } = await this.#client.txn(
          { compares, then: [op.delete(path, { recursive: true }), put] },
          { ...options, ...left() },
        );
        if (succeeded) count += 1;
      }
      if (!more) return count;
    }
  }

  async #next(
    client: QueueClient,
    signal: AbortSignal,
    isShuttingDown: () => boolean,
  ): Promise<{ readonly message: Message; readonly claim: Claim }> {
    const claimant = this.#claimants.get(client) ?? new Claimant(client, this.#paths, this.#clock);
    this.#claimants.set(client, claimant);
    for (;;) {
      const claim = await claimant.next(signal);
      if (!client.lapsed && !signal.aborted) {
        const delivery = { claim, attemptsMax: this.#attemptsMax, isShuttingDown };
        return { message: new Message(client, this.#paths, delivery, this.#clock), claim };
      }
      // The session may have expired, so deliver no message until a keepalive succeeds.
      void giveBack(client, claim, "unseen");
      signal.throwIfAborted();
      await pause(RETRY_PAUSE_MS);
    }
  }

  async #consume(consuming: Consuming): Promise<void> {
    const { stopped, isShuttingDown } = consuming;
    while (!stopped.aborted && consuming.left > 0) {
      // Decrement before receiving, so that concurrent consumers do not exceed `countMax`.
      consuming.left -= 1;
      let isDone = false;
      try {
        const receiving = this.#receive("queue.consume", { signal: stopped }, isShuttingDown);
        const received = await consuming.warning.of(receiving);
        consuming.hasBegun = true;
        isDone = await processMessage(received, consuming);
      } catch (error) {
        if (stopped.aborted) return;
        if (isFinal(error, !consuming.hasBegun)) throw error;
        await pause(RETRY_PAUSE_MS);
      } finally {
        if (!isDone) consuming.left += 1;
      }
    }
  }

  /** Admits messages in the order in which they are sent. Resolves with the time left for the send itself. */
  async #admit({ signal, timeoutMs = this.#sessions.requestTimeoutMs }: MutationOptions): Promise<number> {
    const left = timeLeft({ timeoutMs });
    const waiting = new AbortController();
    const admit = async (): Promise<void> => {
      while (this.#credit === 0 || this.#measuring !== undefined) {
        this.#measuring ??= this.#measure().finally(() => {
          this.#measuring = undefined;
        });
        try {
          await this.#measuring;
        } catch (error) {
          if (!isTemporary(error)) throw error;
        }
        if (waiting.signal.aborted) return;
      }
      this.#credit -= 1;
    };
    try {
      await within(admit(), "queue.send", { signal, timeoutMs }, timeoutMs, () => this.#lastError);
    } finally {
      waiting.abort();
    }
    return left().timeoutMs ?? timeoutMs;
  }

  /** Measures the queue's length, then admits a tenth of the remaining capacity before measuring again. */
  async #measure(): Promise<void> {
    // Half the default timeout, so that a sender with the default timeout still gets the underlying error.
    const timeoutMs = Math.max(1, this.#sessions.requestTimeoutMs / 2);
    const stat = this.#client.stat(this.#paths.messages, { timeoutMs });
    const { keys } = await inCall("reading the queue's length", stat).catch(async (error) => {
      this.#lastError = error;
      // Pause inside the shared measurement, so that later senders cannot overtake those that are already
      // waiting.
      if (isTemporary(error)) await pause(RETRY_PAUSE_MS);
      throw error;
    });
    this.#lastError = undefined;
    const capacity = this.#lengthMax - keys;
    if (capacity <= 0) {
      const message = `queue ${this.#paths.root} is full: it has ${keys} keys (lengthMax is ${this.#lengthMax})`;
      throw new QuotaExceeded(`${message}: wait until some messages have been processed`);
    }
    this.#credit = Math.ceil(capacity / 10);
  }
}

/** A message for a receiver, and the number of its deliveries that count against `attemptsMax`. */
interface Received {
  readonly message: Message;
  readonly counted: number;
}

/** State shared by the concurrent consumers of one `consume` call. */
interface Consuming {
  readonly work: OwnedWork<Message, unknown>;
  readonly stopped: AbortSignal;
  readonly isShuttingDown: () => boolean;
  /** How to handle a message whose work threw. */
  readonly failing: Pick<ConsumeOptions, "retryDelayMs" | "onFailure">;
  readonly departures: Departures;
  readonly warning: RejectionWarning;
  /** Whether any consumer has received a message. */
  hasBegun: boolean;
  /** How many more messages the consumers may receive in total. */
  left: number;
}

/** Processes a message and reports the outcome. Resolves with whether the message was acknowledged. */
async function processMessage({ message, counted }: Received, consuming: Consuming): Promise<boolean> {
  const { work, stopped, isShuttingDown, failing } = consuming;
  const { retryDelayMs = 1_000, onFailure } = failing;
  // Use no timeout, because the message would be redelivered if its outcome were not reported.
  const timeoutMs = Number.POSITIVE_INFINITY;
  const stop = lazyAbortController(() => message.signal.aborted);
  const forget = abortWith(stop, [message.signal, stopped]);
  let report: Promise<void> | undefined;
  try {
    // Do not start work under an aborted signal: it might wait for ever for an `abort` event.
    if (stop.signal.aborted) return false;
    try {
      await work(stop.signal, message);
    } catch (error) {
      // The work was aborted and did not fail, so the message is redelivered immediately.
      if (stop.signal.aborted && isCancellation(error, stop.signal)) return false;
      const { path, value, attempt } = message;
      // Work may report an abort with an error of its own. Check first, since `onFailure` may stop the consumer.
      const isInterrupted = isShuttingDown();
      onFailure?.({ error, path, value, attempt });
      if (isInterrupted) return false;
      const delayMs = Math.min(RETRY_DELAY_MAX_MS, retryDelayMs * 2 ** (counted - 1));
      report = retryTemporary(
        () => message.retry({ delayMs, reason: thrownText(error), timeoutMs }),
        message.signal,
      );
      return false;
    }
    report = retryTemporary(() => message.done({ timeoutMs }), message.signal);
    return true;
  } finally {
    forget();
    // If the outcome could not be reported, release the message for redelivery.
    const releaseMessage = (): Promise<void> => message[Symbol.asyncDispose]();
    await (report === undefined
      ? releaseMessage()
      : untilReported(report.finally(releaseMessage), consuming));
  }
}

/**
 * Waits for an outcome to be reported. Once the consumer is stopped, the wait is limited to the release
 * timeout, so that a program can shut down during an outage. The report then continues in the background.
 */
function untilReported(report: Promise<void>, { stopped, departures }: Consuming): Promise<void> {
  return new Promise((resolve, reject) => {
    const late = (): QuorateError =>
      new OutcomeUnknown("queue.consume: the outcome is being reported in the background");
    const forget = onceAborted(stopped, () => void departures.wait(report, late).catch(reject));
    report.then(resolve, reject).finally(forget);
  });
}
