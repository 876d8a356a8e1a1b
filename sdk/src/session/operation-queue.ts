import type { Operation, OperationResult } from "#proto";
import { bounds } from "../bounds.ts";
import { isMutation, responseOf } from "../calls/operation.ts";
import { callName } from "../errors/call-name.ts";
import { isTransient } from "../errors/classification.ts";
import {
  type MutationId,
  OutcomeUnknown,
  type Overloaded,
  QuorateError,
  Unavailable,
} from "../errors/quorate-error.ts";
import { abandonedError, deadlineError, finalError } from "./operation-errors.ts";
import { type OperationSpec, PendingOperation, type StreamId } from "./pending-operation.ts";
import { type RetryPolicy, SendSchedule } from "./send-schedule.ts";
import { type SequenceLimits, SequenceWindow } from "./sequence-window.ts";
import { orphanSuccessor } from "./write-pipeline.ts";

/** Options of {@link OperationQueue}. */
export interface OperationQueueOptions extends SequenceLimits, RetryPolicy {
  /** Builds the MutationId for a sequence of this session. */
  readonly mutationId: (sequence: number) => MutationId;
}

/** A summary of how a reply affected the pending operations. */
export interface ReplySummary {
  /** The number of operations that got a final response, which shows that the node serves the session. */
  readonly settled: number;
  /** The last NO_QUORUM or UNAVAILABLE error in the reply. */
  readonly lastError: QuorateError | undefined;
  /** Set if a result reported that the session no longer exists. */
  readonly expired: QuorateError | undefined;
}

/**
 * Keeps each of a session's operations until it is settled, and decides how it ends: with a final response
 * (`receive`), at its deadline (`expire`), or because the caller or the session abandons it (`giveUp`,
 * `withdraw`). It holds no stream or clock; both are passed as arguments.
 *
 * The `SequenceWindow` numbers the operations and limits how many are pending. The `SendSchedule` decides
 * when each is sent or retried.
 *
 * Invariant: an operation is settled once. A mutation that fails although it may have been applied, because
 * an attempt is in flight (`stream` set) or has an unknown outcome (`uncertain`), fails with OutcomeUnknown.
 */
export class OperationQueue {
  readonly #options: OperationQueueOptions;
  readonly #window: SequenceWindow;
  readonly #schedule: SendSchedule;
  /** The sequence number of the latest mutation. */
  #lastMutation = 0;
  /** A lower bound on the deadlines of all pending operations. */
  #earliestDeadlineMs = Number.POSITIVE_INFINITY;
  #shortestTimeoutMs = Number.POSITIVE_INFINITY;

  constructor(options: OperationQueueOptions) {
    this.#options = options;
    this.#window = new SequenceWindow(options);
    this.#schedule = new SendSchedule(this.#window, options, (operation, reason) =>
      this.giveUp(operation, reason),
    );
  }

  get size(): number {
    return this.#window.size;
  }

  /** The shortest timeout of any operation since the queue was empty; undefined while it is. */
  get shortestTimeoutMs(): number | undefined {
    return this.size === 0 ? undefined : this.#shortestTimeoutMs;
  }

  /** Whether operations wait to be sent. */
  get hasReady(): boolean {
    return this.#schedule.hasReady;
  }

  /** The sequence number of the next operation. */
  get nextSequence(): number {
    return this.#window.nextSequence;
  }

  /** The lowest sequence number whose result the servers must keep. */
  get lowestPending(): number {
    return this.#window.lowestPending;
  }

  /** Whether the limit on pending operations has been reached. */
  get isFull(): boolean {
    return this.#window.isFull;
  }

  isPending(sequence: number): boolean {
    return this.#window.get(sequence) !== undefined;
  }

  /**
   * Marks a mutation's outcome as unknown, so that the servers keep its result for a later query. This is for
   * a successful response that the caller cannot use. The queue marks its own failures.
   */
  doubt(sequence: number): void {
    this.#window.doubt(sequence);
  }

  /** Records that a mutation's outcome will not be queried any more. */
  forgetOutcome(sequence: number): void {
    this.#window.forgetOutcome(sequence);
  }

  /** Builds the error for an operation that is rejected because the queue is full. */
  overloaded(): Overloaded {
    return this.#window.overloaded();
  }

  /** Adds an operation. Throws Overloaded when too many are pending. */
  add(spec: OperationSpec, nowMs: number): PendingOperation {
    if (this.isFull) throw this.overloaded();
    this.#shortestTimeoutMs = Math.min(spec.timeoutMs, this.shortestTimeoutMs ?? spec.timeoutMs);
    const operation = new PendingOperation(this.#window.issue(), spec, nowMs);
    this.#enqueue(operation);
    this.#earliestDeadlineMs = Math.min(this.#earliestDeadlineMs, operation.deadlineMs);
    return operation;
  }

  #enqueue(operation: PendingOperation): void {
    this.#window.add(operation);
    if (isMutation(operation.request)) this.#lastMutation = operation.sequence;
    this.#schedule.add(operation);
  }

  /**
   * Returns the next batch to send on `stream` and marks it as in flight. The batch is empty if nothing can
   * be sent yet.
   */
  take(stream: StreamId, operationsMax: number, bytesMax: number, nowMs: number): Operation[] {
    return this.#schedule.take(stream, operationsMax, bytesMax, nowMs);
  }

  /** Marks the operations whose backoff has elapsed as ready to send. */
  releaseRetries(nowMs: number): void {
    this.#schedule.releaseRetries(nowMs);
  }

  /** Requeues the in-flight operations of a stream that has ended. Their outcomes are now uncertain. */
  streamEnded(stream: StreamId): void {
    this.#schedule.streamEnded(stream);
  }

  /**
   * Settles or retries the operations in a stream's reply. Ignores results for operations that are not
   * pending. `queuedMs` is how long the node reports that the stream's writes wait in its queue.
   */
  receive(stream: StreamId, results: readonly OperationResult[], nowMs: number, queuedMs = 0): ReplySummary {
    let settled = 0;
    let lastError: QuorateError | undefined;
    let expired: QuorateError | undefined;
    for (const { sequence, result } of results) {
      const operation = this.#window.get(Number(sequence));
      if (operation === undefined) continue;
      const response = responseOf(result);
      this.#schedule.recordResponse(operation, nowMs);
      if (!(response instanceof QuorateError)) {
        this.#schedule.recordSuccess(operation, queuedMs);
        this.#settle(operation);
        operation.succeed(response);
        settled += 1;
      } else if (response.code === "CANCELLED") {
        // The servers have invalidated the sequence. This is not the caller's cancellation.
        this.#renumber(operation, response);
      } else if (isTransient(response)) {
        if (response.code === "NO_QUORUM" || response.code === "UNAVAILABLE") lastError = response;
        // Drop results that are retained only for outcome queries, rather than let them block the session.
        if (response.code === "SESSION_FULL") this.#window.forgetAllOutcomes();
        if (response.code === "OUTCOME_UNKNOWN") operation.uncertain = true;
        this.#schedule.retryLater(operation, stream, response, nowMs);
        this.#dropIfWithdrawn(operation);
      } else {
        if (response.code === "SESSION_EXPIRED") expired = response;
        // The next mutation names this one as its predecessor, and may be rejected only for that reason.
        // It is then sent again without a backoff.
        if (isMutation(operation.request)) orphanSuccessor(operation);
        this.#fail(operation, finalError(operation, response, this.#options.mutationId));
        settled += 1;
      }
    }
    return { settled, lastError, expired };
  }

  /**
   * The operation was not applied under its sequence and never will be. A query of the outcome has that
   * effect if it overtakes the operation. It is sent again under a new sequence, unless that would put it
   * behind a later write.
   */
  #renumber(operation: PendingOperation, cause: QuorateError): void {
    if (isMutation(operation.request) && operation.sequence < this.#lastMutation) {
      const message = `${callName(operation.request.case)}: not applied, and a retry would follow later writes`;
      this.#fail(operation, new Unavailable(message, { cause }));
      return;
    }
    this.#remove(operation);
    operation.sequence = this.#window.issue();
    operation.stream = undefined;
    operation.uncertain = false;
    this.#enqueue(operation);
    this.#dropIfWithdrawn(operation);
  }

  /**
   * The send time and approximate size of the stream's oldest unanswered message, if it has one. They tell a
   * slow upload from a hung node.
   */
  oldestMessage(stream: StreamId): { readonly sentAtMs: number; readonly bytes: number } | undefined {
    let oldest: { readonly sentAtMs: number; bytes: number } | undefined;
    for (const { stream: sentOn, sentAtMs, bytes } of this.#window.operations()) {
      if (sentOn !== stream) continue;
      if (oldest === undefined || sentAtMs < oldest.sentAtMs) oldest = { sentAtMs, bytes };
      // One flush can send several messages.
      else if (sentAtMs === oldest.sentAtMs && oldest.bytes + bytes <= bounds.batchBytesMax)
        oldest.bytes += bytes;
    }
    return oldest;
  }

  /** Whether the deadline of any operation may have passed. */
  mayExpire(nowMs: number): boolean {
    return nowMs >= this.#earliestDeadlineMs;
  }

  /**
   * Fails the operations whose deadline passed. `lastError` is what keeps the session itself from working, if
   * anything.
   */
  expire(nowMs: number, lastError: QuorateError | undefined): void {
    if (!this.mayExpire(nowMs)) return;
    this.#earliestDeadlineMs = Number.POSITIVE_INFINITY;
    for (const operation of this.#window.operations()) {
      // The timeout of one page of a long list restarts while its response is arriving.
      if (operation.deadlineMs <= nowMs && operation.stream !== undefined && operation.hasProgressed?.())
        operation.deadlineMs = nowMs + operation.timeoutMs;
      if (operation.deadlineMs <= nowMs) {
        const cause = lastError ?? this.#schedule.rejectionDelaying(operation);
        this.giveUp(operation, deadlineError(operation, cause));
      } else if (operation.deadlineMs < this.#earliestDeadlineMs) {
        this.#earliestDeadlineMs = operation.deadlineMs;
      }
    }
  }

  /** Fails an operation that cannot be encoded, without retrying it. */
  unsendable(sequence: number, reason: QuorateError): void {
    const operation = this.#window.get(sequence);
    if (operation === undefined) return;
    this.#schedule.cancelSend(operation);
    this.giveUp(operation, reason);
  }

  /**
   * Abandons a pending operation. It fails with OutcomeUnknown if it may have been applied, and otherwise
   * with `reason`.
   */
  giveUp(operation: PendingOperation, reason: QuorateError): void {
    if (operation.settled) return;
    this.#fail(operation, abandonedError(operation, reason, this.#options.mutationId));
  }

  /**
   * Fails an operation with `reason` as soon as it is certain not to have been applied. Unlike `giveUp`, it
   * leaves no outcome unknown: a cancelled `lock` must learn whether it has an entry to remove.
   */
  withdraw(operation: PendingOperation, reason: QuorateError): void {
    operation.withdrawal = reason;
    this.#dropIfWithdrawn(operation);
  }

  #dropIfWithdrawn(operation: PendingOperation): void {
    const { withdrawal, stream, uncertain } = operation;
    if (withdrawal !== undefined && stream === undefined && !uncertain) this.giveUp(operation, withdrawal);
  }

  #fail(operation: PendingOperation, error: QuorateError): void {
    // Mark the sequence as in doubt before removing the operation, so that `lowestPending` cannot pass it.
    if (error instanceof OutcomeUnknown) this.#window.doubt(operation.sequence);
    this.#settle(operation);
    operation.fail(error);
  }

  /**
   * Fails all operations when the session ends, except those in flight on `draining`: a stream that may still
   * deliver their responses.
   */
  giveUpAll(reason: QuorateError, draining?: StreamId): void {
    for (const operation of [...this.#window.operations()]) {
      if (draining === undefined || operation.stream !== draining) this.giveUp(operation, reason);
    }
    // The schedule drops settled reads only while it is sending.
    this.#schedule.clearReads();
  }

  #settle(operation: PendingOperation): void {
    operation.settled = true;
    this.#remove(operation);
  }

  #remove(operation: PendingOperation): void {
    this.#window.remove(operation);
    this.#schedule.remove(operation);
  }
}
