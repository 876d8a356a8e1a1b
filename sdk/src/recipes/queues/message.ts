import { reasonOf } from "#common/recipes/dead-letters";
import { claimOf, type QueuePaths } from "#common/recipes/message-queues";
import type { ClusterClock } from "../../cluster/cluster-clock.ts";
import { inCall } from "../../errors/in-call.ts";
import { Closed, OutcomeUnknown, type QuorateError, SessionExpired } from "../../errors/quorate-error.ts";
import { op } from "../../kv/op.ts";
import type { Ownership } from "../../kv/options.ts";
import type { TxnOp } from "../../kv/txn.ts";
import type { CallOptions } from "../../process/call-options.ts";
import { Handle } from "../../process/handle.ts";
import { lazyAbortController } from "../../process/lazy-abort-controller.ts";
import type { RecipeClient } from "../ownership/recipe-client.ts";
import { noteRelease } from "../ownership/run.ts";
import { messageCalls } from "./arguments.ts";
import { type Claim, countedAttempts, giveBack } from "./claim.ts";
import type { RetryOptions } from "./options.ts";

/** A claim that is handed to a receiver. */
interface Delivery {
  readonly claim: Claim;
  readonly attemptsMax: number;
  /** Whether the receiver is stopping. A message that it then returns has not failed. */
  readonly isShuttingDown: () => boolean;
}

type Outcome = "done" | "retried";

const outcomes = new WeakMap<Message, Outcome>();

/** Returns the outcome that the cluster has recorded for a delivery, if its receiver has reported one. */
export function reportedOutcome(message: Message): Outcome | undefined {
  return outcomes.get(message);
}

const retryRequests = new WeakSet<Message>();

/** Whether the receiver has called `retry`, even if that call has not finished, or has failed. */
export function isRetryRequested(message: Message): boolean {
  return retryRequests.has(message);
}

/**
 * A delivered message. It belongs to this receiver until the receiver reports the outcome or its session
 * ends. Pass it as `fence` with every write for the message, so that the cluster rejects writes from a
 * receiver that was paused while the message was redelivered.
 *
 * @example
 * await using message = await mail.receive();
 * await send(message.json());
 * await message.done();
 */
export class Message extends Handle implements Ownership, AsyncDisposable {
  /** @internal */
  static readonly tracedAs = "message";
  readonly #client: RecipeClient;
  readonly #paths: QueuePaths;
  readonly #claim: Claim;
  readonly #attemptsMax: number;
  readonly #isShuttingDown: () => boolean;
  readonly #clock: ClusterClock;
  /** Checks the session's clock on access, so that a paused process sees the loss before its timers fire. */
  readonly #lost = lazyAbortController(() => this.#client.lapsed);
  readonly #unsubscribe: () => void;
  /**
   * Resolves once the last retry has obtained the cluster time and been sent. Any other release of the claim
   * must wait for it.
   */
  #retried: Promise<unknown> | undefined;
  /** Resolves once this receiver's lock on the message has been deleted after a release. */
  #givenBack: Promise<void> = Promise.resolve();

  constructor(
    client: RecipeClient,
    paths: QueuePaths,
    { claim, attemptsMax, isShuttingDown }: Delivery,
    clock: ClusterClock,
  ) {
    super();
    this.#clock = clock;
    this.#client = client;
    this.#paths = paths;
    this.#claim = claim;
    this.#attemptsMax = attemptsMax;
    this.#isShuttingDown = isShuttingDown;
    this.#unsubscribe = client.onLapse((reason) => this.#end(reason));
  }

  /** The lock that the message's receiver holds. */
  get key(): string {
    return claimOf(this.#claim.place.path);
  }

  /** Fencing token: each delivery has a greater one. */
  get token(): number {
    return this.#claim.token;
  }

  /** Path of the message. */
  get path(): string {
    return this.#claim.place.path;
  }

  get priority(): number {
    return this.#claim.place.priority;
  }

  /**
   * The delivery count: 1 for the first delivery, and higher if another receiver may already have processed
   * the message.
   */
  get attempt(): number {
    return this.#claim.attempt;
  }

  get value(): Uint8Array {
    return this.#claim.entry.value;
  }

  /**
   * Aborted once the outcome has been reported, or once the message may be redelivered, in which case it is
   * returned to the queue. The client notices a revoked session at its next keepalive, up to a third of the
   * TTL later; fencing takes effect immediately.
   */
  get signal(): AbortSignal {
    // Check the session's clock, so that a paused process sees the loss before its timers fire.
    if (this.#client.lapsed && !this.#lost.signal.aborted) {
      this.#end(
        new SessionExpired(`${this.path}: the session may have expired, and the message may be redelivered`),
      );
    }
    return this.#lost.signal;
  }

  /** The message body as text. */
  text(): string {
    return this.#claim.entry.text();
  }

  /** The message body parsed as JSON. Throws SyntaxError if it is not JSON. */
  json(): unknown {
    return this.#claim.entry.json();
  }

  toJSON(): Readonly<Record<string, unknown>> {
    const { path, attempt, priority, token } = this;
    return { path, attempt, priority, token, held: !this.signal.aborted };
  }

  /**
   * Acknowledges the message, which deletes it. Rejects with Fenced if another receiver has it or its outcome
   * was already reported. Rejects with OutcomeUnknown if there was no response; the message may then be
   * redelivered.
   */
  done(...args: [options?: CallOptions]): Promise<void> {
    const [options] = messageCalls.done(...args);
    noteRelease(this);
    return inCall("message.done", this.#settle("done", [], options));
  }

  /**
   * Returns the message to the queue for redelivery. After the last permitted delivery, it becomes a dead
   * letter instead.
   */
  retry(...args: [options?: RetryOptions]): Promise<void> {
    retryRequests.add(this);
    return inCall("message.retry", this.#retry(...messageCalls.retry(...args)));
  }

  #retry({ delayMs = 0, reason = "", ...call }: RetryOptions): Promise<void> {
    noteRelease(this);
    const { attempt, priority, path } = this;
    const counted = countedAttempts(this.#claim, this.#attemptsMax);
    if (counted >= this.#attemptsMax) {
      const letter = this.#paths.deadLetter(path);
      return this.#settle("retried", [op.put(letter, this.value), op.put(reasonOf(letter), reason)], call);
    }
    const now = this.#clock.now();
    this.#retried = now;
    return now.then((nowMs) => {
      const history = { deliveries: attempt, interruptions: attempt - counted };
      const lane = this.#paths.laterLane({ dueMs: nowMs + delayMs, priority, ...history });
      return this.#settle("retried", [op.put(lane, this.value, { sequential: true })], call);
    });
  }

  /**
   * Returns the message to the queue, unless its outcome was reported. If that takes too long, it continues
   * in the background.
   */
  async [Symbol.asyncDispose](): Promise<void> {
    noteRelease(this);
    if (this.#retried !== undefined) await this.#retried;
    this.#end(new Closed(`${this.path}: returned to the queue`));
    const late = (): QuorateError =>
      new OutcomeUnknown(`${this.path}: the message is being returned to the queue in the background`);
    await this.#client.departures.wait(this.#givenBack, late).catch(() => undefined);
  }

  /**
   * Deletes the message with everything below it, including its claim, and runs `then`, in one transaction.
   */
  async #settle(outcome: Outcome, then: readonly TxnOp[], options: CallOptions): Promise<void> {
    const spec = { then: [op.delete(this.path, { recursive: true }), ...then] };
    await this.#client.txn(spec, { ...options, fence: { key: this.key, token: this.token } });
    outcomes.set(this, outcome);
    this.#end(new Closed(`${this.path}: dealt with`), Promise.resolve());
  }

  /**
   * Releases the message. Deletes the receiver's claim key unless it is already `gone`, because it would
   * block other receivers until the session ends.
   */
  #end(reason: QuorateError, gone?: Promise<void>): void {
    if (this.#lost.signal.aborted) return;
    const ending = this.#isShuttingDown() ? "interrupted" : "abandoned";
    this.#givenBack =
      gone ?? this.#client.work.releaseAfterUse(this, () => giveBack(this.#client, this.#claim, ending));
    this.#lost.abort(reason);
    this.#unsubscribe();
  }
}
