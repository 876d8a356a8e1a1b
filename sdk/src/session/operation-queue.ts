import type { Operation, OperationResult } from "@quorate/proto";
import { bounds } from "../bounds.js";
import { isMutation, responseOf } from "../calls/operation.js";
import { callName } from "../errors/call-name.js";
import { isTransient, retryAfterMsOf } from "../errors/classification.js";
import {
  type MutationId,
  OutcomeUnknown,
  Overloaded,
  QuorateError,
  Unavailable,
} from "../errors/quorate-error.js";
import { type BackoffOptions, backoffMs } from "../process/backoff.js";
import { abandonedError, deadlineError, finalError } from "./operation-errors.js";
import { type OperationSpec, PendingOperation, type StreamId } from "./pending-operation.js";
import { SequenceMap } from "./sequence-map.js";
import { orphanSuccessor, predecessorOf, WritePipeline } from "./write-pipeline.js";

/** The minimum time before its deadline at which a mutation is still retried, in milliseconds. */
const LAST_RETRY_MARGIN_MS = 100;
/** How many sent reads may stay at the front of their queue. Removing them copies the rest. */
const SENT_READS_MAX = 4_096;

/** Options of {@link OperationQueue}. */
export interface OperationQueueOptions {
  /** Builds the MutationId for a sequence of this session. */
  readonly mutationId: (sequence: number) => MutationId;
  readonly pendingMax: number;
  /**
   * The result of a mutation with an unknown outcome is retained until this many more operations have been
   * issued. Less than `pendingMax`.
   */
  readonly doubtSpanMax: number;
  readonly backoff: BackoffOptions;
  readonly random: () => number;
}

/** A summary of how a reply affected the pending operations. */
export interface ReplySummary {
  /** The number of operations that completed or failed. */
  readonly settled: number;
  /** The last NO_QUORUM or UNAVAILABLE error in the reply. */
  readonly lastError: QuorateError | undefined;
  /** Set if a result reported that the session no longer exists. */
  readonly expired: QuorateError | undefined;
}

/**
 * Numbers a session's operations, batches them, and keeps each until its final response. It holds no stream
 * or clock; both are passed as arguments.
 *
 * An operation is waiting to be sent, in flight (`stream` set), or waiting for a retry (`retryAtMs` set).
 * Reads are retried independently, and writes in the order of the `WritePipeline`. An abandoned operation is
 * never resent.
 *
 * Invariant: `lowestPending` never exceeds a pending or in-doubt sequence. An abandoned mutation that may
 * have been applied is in doubt until `forgetOutcome` is called or `doubtSpanMax` operations have followed,
 * so the servers keep its result while it may be queried. The servers reject every sequence below
 * `lowestPending`, so a delayed copy of such an operation has no effect.
 */
export class OperationQueue {
  readonly #options: OperationQueueOptions;
  /** The pending operations by sequence, in ascending order. */
  readonly #pending = new SequenceMap<PendingOperation>();
  /**
   * Sequences of mutations that may have been applied: they were abandoned, or their responses were
   * unreadable.
   */
  readonly #doubts = new Set<number>();
  readonly #writes = new WritePipeline();
  /** The sequence number of the latest mutation. */
  #lastMutation = 0;
  /** The rejection that caused writes to be resent; undefined once the backlog has been sent. */
  #writeRejection: QuorateError | undefined;
  /** Latency of the last write that ended while an overload held others back. */
  #writeLatencyMs: number | undefined;
  /** The queue of unsent reads, starting at index `#readyHead`. */
  #ready: PendingOperation[] = [];
  #readyHead = 0;
  #nextSequence = 1;
  #lowest = 1;
  /** A lower bound on the deadlines of all pending operations. */
  #earliestDeadlineMs = Number.POSITIVE_INFINITY;
  /** A lower bound on the times of all scheduled retries. */
  #earliestRetryMs = Number.POSITIVE_INFINITY;

  constructor(options: OperationQueueOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#pending.size;
  }

  /** Whether operations wait to be sent. */
  get hasReady(): boolean {
    return this.#readyHead < this.#ready.length || this.#writes.next?.retryAtMs === 0;
  }

  /** The sequence number of the next operation. */
  get nextSequence(): number {
    return this.#nextSequence;
  }

  isPending(sequence: number): boolean {
    return this.#pending.has(sequence);
  }

  /**
   * The lowest sequence number that is pending or has an unknown outcome. If there is none, the next sequence
   * number.
   */
  get lowestPending(): number {
    while (this.#lowest < this.#nextSequence && !this.#isHeld(this.#lowest)) this.#lowest += 1;
    return this.#lowest;
  }

  #isHeld(sequence: number): boolean {
    if (this.#pending.has(sequence)) return true;
    if (!this.#doubts.has(sequence)) return false;
    if (this.#nextSequence - sequence <= this.#options.doubtSpanMax) return true;
    this.#doubts.delete(sequence);
    return false;
  }

  /** Marks a mutation's outcome as unknown, so that the servers keep its result for a later query. */
  doubt(sequence: number): void {
    this.#doubts.add(sequence);
  }

  /**
   * Records that a mutation's outcome will not be queried any more, so `lowestPending` may advance past it.
   */
  forgetOutcome(sequence: number): void {
    this.#doubts.delete(sequence);
  }

  /** Whether the limit on pending operations has been reached. */
  get isFull(): boolean {
    // Count all sequence numbers since the lowest pending one, including completed operations, because the
    // server stores a result for each.
    return this.#nextSequence - this.lowestPending >= this.#options.pendingMax;
  }

  /** Builds the error for an operation that is rejected because the queue is full. */
  overloaded(): Overloaded {
    return new Overloaded(`${this.#pending.size} operations are pending on this client: slow down`);
  }

  /** Adds an operation. Throws Overloaded when too many are pending. */
  add(spec: OperationSpec, nowMs: number): PendingOperation {
    if (this.isFull) throw this.overloaded();
    const operation = new PendingOperation(this.#nextSequence++, spec, nowMs);
    this.#enqueue(operation);
    this.#earliestDeadlineMs = Math.min(this.#earliestDeadlineMs, operation.deadlineMs);
    return operation;
  }

  #enqueue(operation: PendingOperation): void {
    this.#pending.add(operation.sequence, operation);
    if (isMutation(operation.request)) this.#lastMutation = operation.sequence;
    if (operation.isPipelined) this.#writes.add(operation);
    else this.#ready.push(operation);
  }

  /**
   * Returns the next batch to send on `stream` and marks it as in flight. The batch is empty if nothing can
   * be sent yet.
   */
  take(stream: StreamId, operationsMax: number, bytesMax: number, nowMs: number): Operation[] {
    const batch: Operation[] = [];
    let bytes = 0;
    while (batch.length < operationsMax) {
      const read = this.#ready[this.#readyHead];
      const write = this.#nextWrite(stream, nowMs);
      const operation = earlierOf(read, write);
      if (operation === undefined) break;
      if (batch.length > 0 && bytes + operation.bytes > bytesMax) break;
      if (operation === write) this.#writes.sent(operation);
      else this.#readyHead += 1;
      if (operation.settled) continue;
      operation.stream = stream;
      operation.sentAtMs = nowMs;
      operation.isOrphaned = false;
      if (operation.isPage) operation.hasProgressed = stream.pageProgress?.(operation.timeoutMs);
      bytes += operation.bytes;
      batch.push(wireOperation(operation));
    }
    this.#dropSentReads();
    if (this.#writes.next === undefined) {
      this.#writeRejection = undefined;
      this.#writeLatencyMs = undefined;
    }
    return batch;
  }

  #dropSentReads(): void {
    if (this.#readyHead === this.#ready.length) {
      this.#ready = [];
      this.#readyHead = 0;
    } else if (this.#readyHead > SENT_READS_MAX) {
      this.#ready = this.#ready.slice(this.#readyHead);
      this.#readyHead = 0;
    }
  }

  /** The next write to send. Fails backlogged writes whose response would arrive after their deadline. */
  #nextWrite(stream: StreamId, nowMs: number): PendingOperation | undefined {
    for (;;) {
      const write = this.#writes.sendable(stream);
      if (write === undefined || this.#writeLatencyMs === undefined) return write;
      const isBacklogged = write.deadlineMs - nowMs < write.timeoutMs / 2;
      if (!isBacklogged || !isTooLate(write, nowMs, this.#writeLatencyMs)) return write;
      this.giveUp(write, deadlineError(write, this.#writeRejection ?? this.overloaded()));
    }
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
      const operation = this.#pending.get(Number(sequence));
      if (operation === undefined) continue;
      const response = responseOf(result);
      if (operation.isPipelined) {
        const isBacklogged = this.#writes.next !== undefined && this.#writes.isThrottled;
        this.#writeLatencyMs = isBacklogged ? nowMs - operation.sentAtMs : undefined;
      }
      if (!(response instanceof QuorateError)) {
        if (operation.isPipelined) this.#writes.succeeded(queuedMs);
        this.#settle(operation);
        operation.succeed(response);
        settled += 1;
      } else if (response.code === "CANCELLED") {
        this.#renumber(operation, response);
      } else if (isTransient(response)) {
        if (response.code === "NO_QUORUM" || response.code === "UNAVAILABLE") lastError = response;
        // Drop results that are retained only for outcome queries, rather than let them block the session.
        if (response.code === "SESSION_FULL") this.#doubts.clear();
        this.#retryLater(operation, stream, response, nowMs);
        this.#dropIfWithdrawn(operation);
      } else {
        if (response.code === "SESSION_EXPIRED") expired = response;
        if (isMutation(operation.request)) orphanSuccessor(operation);
        this.#fail(operation, finalError(operation, response, this.#options.mutationId));
        settled += 1;
      }
    }
    return { settled, lastError, expired };
  }

  /**
   * The operation was not applied under its sequence and never will be, for example because its outcome was
   * queried too early. It is sent again under a new sequence, unless that would put it behind a later write.
   */
  #renumber(operation: PendingOperation, cause: QuorateError): void {
    if (isMutation(operation.request) && operation.sequence < this.#lastMutation) {
      const message = `${callName(operation.request.case)}: not applied, and a retry would follow later writes`;
      this.#fail(operation, new Unavailable(message, { cause }));
      return;
    }
    this.#remove(operation);
    operation.sequence = this.#nextSequence++;
    operation.stream = undefined;
    operation.uncertain = false;
    this.#enqueue(operation);
    this.#dropIfWithdrawn(operation);
  }

  #retryLater(operation: PendingOperation, stream: StreamId, error: QuorateError, nowMs: number): void {
    if (error.code === "OUTCOME_UNKNOWN") operation.uncertain = true;
    // The operation has been resent on another stream, so ignore this stream's rejection.
    if (operation.stream !== stream) return;
    operation.stream = undefined;
    if (operation.isPipelined) {
      if (!this.#writes.returned(operation)) return;
      // The node rejected the write only because its predecessor failed, so it can be resent at once.
      if (operation.isOrphaned && error.code === "OVERLOADED") return;
      this.#writes.rejected(error.code === "OVERLOADED" || error.code === "SESSION_FULL");
      this.#writeRejection = error;
    }
    operation.lastError = error;
    const pauseMs =
      retryAfterMsOf(error) + backoffMs(operation.retries, this.#options.backoff, this.#options.random);
    // Add at least 1 ms, because a `retryAtMs` of 0 means that no retry is scheduled.
    operation.retryAtMs = nowMs + Math.max(1, pauseMs);
    operation.retries += 1;
    if (isTooLate(operation, operation.retryAtMs, nowMs - operation.sentAtMs)) {
      this.giveUp(operation, deadlineError(operation, error));
      return;
    }
    if (operation.retryAtMs < this.#earliestRetryMs) this.#earliestRetryMs = operation.retryAtMs;
  }

  /** Requeues the in-flight operations of a stream that has ended, in order and with the same sequences. */
  streamEnded(stream: StreamId): void {
    const ready: PendingOperation[] = [];
    for (const operation of this.#pending.values()) {
      if (operation.stream === stream) {
        operation.stream = undefined;
        operation.uncertain = true;
        if (operation.isPipelined) this.#writes.returned(operation);
      }
      // Cancel the backoff: it applied only to this stream's node, and could exceed the recovery time.
      operation.retryAtMs = 0;
      if (!operation.isPipelined && operation.stream === undefined) ready.push(operation);
    }
    this.#writeLatencyMs = undefined;
    this.#ready = ready;
    this.#readyHead = 0;
  }

  /** The send time and approximate size of the stream's oldest unanswered message, if it has one. */
  oldestMessage(stream: StreamId): { readonly sentAtMs: number; readonly bytes: number } | undefined {
    let oldest: { readonly sentAtMs: number; bytes: number } | undefined;
    for (const { stream: sentOn, sentAtMs, bytes } of this.#pending.values()) {
      if (sentOn !== stream) continue;
      if (oldest === undefined || sentAtMs < oldest.sentAtMs) oldest = { sentAtMs, bytes };
      // One flush can send several messages.
      else if (sentAtMs === oldest.sentAtMs && oldest.bytes + bytes <= bounds.batchBytesMax)
        oldest.bytes += bytes;
    }
    return oldest;
  }

  /** Marks the operations whose backoff has elapsed as ready to send. */
  releaseRetries(nowMs: number): void {
    if (nowMs < this.#earliestRetryMs) return;
    this.#earliestRetryMs = Number.POSITIVE_INFINITY;
    for (const operation of this.#pending.values()) {
      if (operation.retryAtMs === 0) continue;
      if (operation.retryAtMs <= nowMs) {
        operation.retryAtMs = 0;
        if (!operation.isPipelined) this.#ready.push(operation);
      } else if (operation.retryAtMs < this.#earliestRetryMs) {
        this.#earliestRetryMs = operation.retryAtMs;
      }
    }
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
    for (const operation of this.#pending.values()) {
      if (operation.deadlineMs <= nowMs && operation.stream !== undefined && operation.hasProgressed?.())
        operation.deadlineMs = nowMs + operation.timeoutMs;
      if (operation.deadlineMs <= nowMs) {
        const isHeld = operation.isPipelined && operation.stream === undefined;
        this.giveUp(
          operation,
          deadlineError(operation, lastError ?? (isHeld ? this.#writeRejection : undefined)),
        );
      } else if (operation.deadlineMs < this.#earliestDeadlineMs) {
        this.#earliestDeadlineMs = operation.deadlineMs;
      }
    }
  }

  /** Fails an operation that cannot be encoded, without retrying it. */
  unsendable(sequence: number, reason: QuorateError): void {
    const operation = this.#pending.get(sequence);
    if (operation === undefined) return;
    if (operation.isPipelined && operation.stream !== undefined) {
      orphanSuccessor(operation);
      this.#writes.returned(operation);
    }
    operation.stream = undefined;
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

  /** Fails an operation with `reason` as soon as it is certain not to have been applied. */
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
    if (error instanceof OutcomeUnknown) this.#doubts.add(operation.sequence);
    this.#settle(operation);
    operation.fail(error);
  }

  /** Fails all operations, except those in flight on the stream `draining`, if given. */
  giveUpAll(reason: QuorateError, draining?: StreamId): void {
    for (const operation of [...this.#pending.values()]) {
      if (draining === undefined || operation.stream !== draining) this.giveUp(operation, reason);
    }
    this.#ready = [];
    this.#readyHead = 0;
  }

  #settle(operation: PendingOperation): void {
    operation.settled = true;
    this.#remove(operation);
  }

  #remove(operation: PendingOperation): void {
    this.#pending.delete(operation.sequence);
    if (operation.isPipelined) this.#writes.remove(operation);
  }
}

function earlierOf(
  read: PendingOperation | undefined,
  write: PendingOperation | undefined,
): PendingOperation | undefined {
  if (read === undefined || write === undefined) return read ?? write;
  return write.sequence < read.sequence ? write : read;
}

function wireOperation(operation: PendingOperation): Operation {
  const sent: Operation = {
    $typeName: "quorate.v1.Operation",
    sequence: BigInt(operation.sequence),
    operation: operation.request,
  };
  if (isMutation(operation.request)) sent.after = BigInt(predecessorOf(operation));
  if (operation.trace !== undefined) sent.trace = operation.trace;
  return sent;
}

/**
 * Whether a mutation has certainly not been applied, and an attempt at `atMs` is unlikely to get a response
 * in time. Such an attempt would only make the outcome unknown.
 */
function isTooLate(operation: PendingOperation, atMs: number, latencyMs: number): boolean {
  if (operation.uncertain || !isMutation(operation.request)) return false;
  const marginMs = Math.min(LAST_RETRY_MARGIN_MS, operation.timeoutMs / 4);
  return atMs + 2 * latencyMs + marginMs > operation.deadlineMs;
}
