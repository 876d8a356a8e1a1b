import { QueuePaths } from "#common/recipes/message-queues";
import { countMessages, type ListQueuePage, type QueueCount } from "#common/recipes/queue-count";
import { bounds } from "../../bounds.ts";
import type { ClusterClock } from "../../cluster/cluster-clock.ts";
import { inCall } from "../../errors/in-call.ts";
import { op } from "../../kv/op.ts";
import type { MutationOptions } from "../../kv/options.ts";
import type { TxnOp } from "../../kv/txn.ts";
import { onceAborted } from "../../process/abort-listeners.ts";
import type { CallOptions } from "../../process/call-options.ts";
import { Deadline } from "../../process/deadline.ts";
import { Handle } from "../../process/handle.ts";
import { pause, RETRY_PAUSE_MS } from "../../process/retry.ts";
import { timeLeft } from "../../process/time-left.ts";
import type { AcquireOptions } from "../ownership/options.ts";
import type { RecipeClient, SessionSource } from "../ownership/recipe-client.ts";
import type { OwnedWork } from "../ownership/run-while-owned.ts";
import { whileWaiting } from "../ownership/waiting.ts";
import { queueCalls } from "./arguments.ts";
import { type Claim, countedAttempts, giveBack } from "./claim.ts";
import { type ConsumedQueue, consume, type Received } from "./consume.ts";
import { type DeadLetters, listDeadLetters, settleDeadLetters } from "./dead-letters.ts";
import { LengthLimit } from "./length-limit.ts";
import { Message } from "./message.ts";
import type { MessageClient } from "./message-client.ts";
import type {
  ConsumeOptions,
  DeadLetterOptions,
  MessageOptions,
  QueueOptions,
  RedriveOptions,
  SendOptions,
} from "./options.ts";
import { Claimant } from "./receive.ts";

/** The page size of `count`, in keys. It is the most that a node returns, since a page has no values. */
const COUNT_PAGE_NODES = 10_000;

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
  /** @internal */
  static readonly tracedAs = "queue";
  readonly #client: MessageClient;
  readonly #sessions: SessionSource;
  /** Due times use the servers' clocks, so that a wrong clock on the sender does not affect delivery. */
  readonly #clock: ClusterClock;
  readonly #paths: QueuePaths;
  readonly #attemptsMax: number;
  readonly #lengthLimit: LengthLimit;
  /** For each session, the object that claims messages on behalf of its receivers. */
  readonly #claimants = new WeakMap<RecipeClient, Claimant>();

  constructor(
    client: MessageClient,
    sessions: SessionSource,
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
    const lengthMax = options.lengthMax ?? bounds.queueLengthMax;
    this.#lengthLimit = new LengthLimit(client, this.#paths, lengthMax, sessions.requestTimeoutMs);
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
    const left = timeLeft({ timeoutMs: await this.#lengthLimit.admit(mutation) });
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
   * Runs `work` on one message at a time, and acknowledges the message if `work` returns. If `work` throws, the
   * message is redelivered later. If it ends after its signal was aborted, the message is returned at once,
   * unless `work` has called `done`; see `drainMs` and `attemptsMax`. Resolves after `countMax` messages, or
   * after `signal` or `close` has stopped it and the current work has ended. If no node responds at that point,
   * the last outcome is reported in the background. Rejects if permission is denied or storage is full before
   * the first message is received (receiving writes two keys). If that happens later, the call waits and emits
   * a process warning. Inside the function of a lock, it also stops when that lock is lost.
   */
  async consume(...args: [work: OwnedWork<Message, unknown>, options?: ConsumeOptions]): Promise<void> {
    const [, options] = queueCalls.consume(...args);
    const receive: ConsumedQueue["receive"] = (signal, isShuttingDown) =>
      this.#receive("queue.consume", { signal }, isShuttingDown);
    return consume({ path: this.#paths.root, sessions: this.#sessions, receive }, args[0], options);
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

  /** Lists the messages that have reached the delivery limit, with the reasons. */
  async deadLetters(...args: [options?: DeadLetterOptions]): Promise<DeadLetters> {
    const [options] = queueCalls.deadLetters(...args);
    return inCall("queue.deadLetters", listDeadLetters(this.#client, this.#paths, options));
  }

  /**
   * Returns all dead letters to the queue, or those in `letters`, as new messages with the same priorities.
   * Resolves with their number, without any that were gone already.
   */
  async redrive(...args: [options?: RedriveOptions]): Promise<number> {
    const [{ letters = "all", ...options }] = queueCalls.redrive(...args);
    return inCall("queue.redrive", settleDeadLetters(this.#client, this.#paths, "redrive", letters, options));
  }

  /** Deletes the dead letters with these paths, or all. Resolves with their number, like `redrive`. */
  async discard(...args: [letters: readonly string[] | "all", options?: MutationOptions]): Promise<number> {
    const [letters, options] = queueCalls.discard(...args);
    return inCall("queue.discard", settleDeadLetters(this.#client, this.#paths, "discard", letters, options));
  }

  async #next(
    client: RecipeClient,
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
}
