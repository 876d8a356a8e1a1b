import type { Operation } from "#proto";
import { isMutation } from "../calls/operation.ts";
import { retryAfterMsOf } from "../errors/classification.ts";
import type { QuorateError } from "../errors/quorate-error.ts";
import { type BackoffOptions, backoffMs } from "../process/backoff.ts";
import { deadlineError } from "./operation-errors.ts";
import type { PendingOperation, StreamId } from "./pending-operation.ts";
import type { SequenceWindow } from "./sequence-window.ts";
import { orphanSuccessor, predecessorOf, WritePipeline } from "./write-pipeline.ts";

/** The minimum time before its deadline at which a mutation is still retried, in milliseconds. */
const LAST_RETRY_MARGIN_MS = 100;
/** How many sent reads may stay at the front of their queue. Removing them copies the rest. */
const SENT_READS_MAX = 4_096;

/** How retries are spaced. */
export interface RetryPolicy {
  readonly backoff: BackoffOptions;
  readonly random: () => number;
}

/** Fails an operation, and calls `SendSchedule.remove` for it before returning. */
type GiveUp = (operation: PendingOperation, reason: QuorateError) => void;

/**
 * Decides which of a session's pending operations are sent next, and when a rejected one is sent again. The
 * `OperationQueue` tells it what happened to each attempt.
 *
 * An operation is waiting to be sent, in flight (`stream` set), or waiting for a retry (`retryAtMs` set).
 * Reads are sent and retried independently, and writes (`isPipelined`) in the order of the `WritePipeline`.
 * A settled operation is never sent. A mutation that is certainly unapplied is given up early if another
 * attempt is unlikely to get a response in time.
 */
export class SendSchedule {
  readonly #window: SequenceWindow;
  readonly #policy: RetryPolicy;
  readonly #giveUp: GiveUp;
  readonly #writes = new WritePipeline();
  /** The rejection that caused writes to be resent; undefined once the backlog has been sent. */
  #writeRejection: QuorateError | undefined;
  /** Latency of the last write that ended while an overload held others back. */
  #writeLatencyMs: number | undefined;
  /** The queue of unsent reads, starting at index `#readsHead`. */
  #reads: PendingOperation[] = [];
  #readsHead = 0;
  /** A lower bound on the times of all scheduled retries. */
  #earliestRetryMs = Number.POSITIVE_INFINITY;

  constructor(window: SequenceWindow, policy: RetryPolicy, giveUp: GiveUp) {
    this.#window = window;
    this.#policy = policy;
    this.#giveUp = giveUp;
  }

  /** Whether operations wait to be sent. */
  get hasReady(): boolean {
    return this.#readsHead < this.#reads.length || this.#writes.next?.retryAtMs === 0;
  }

  /** The rejection that holds back an operation, if it is a write that is not in flight. */
  rejectionDelaying(operation: PendingOperation): QuorateError | undefined {
    return operation.isPipelined && operation.stream === undefined ? this.#writeRejection : undefined;
  }

  add(operation: PendingOperation): void {
    if (operation.isPipelined) this.#writes.add(operation);
    else this.#reads.push(operation);
  }

  /** Removes a write. An unsent read stays in its queue, where `take` skips it because it is settled. */
  remove(operation: PendingOperation): void {
    if (operation.isPipelined) this.#writes.remove(operation);
  }

  /** Empties the queue of unsent reads, which must all be settled. */
  clearReads(): void {
    this.#reads = [];
    this.#readsHead = 0;
  }

  /**
   * Returns the next batch to send on `stream` and marks it as in flight. The batch is empty if nothing can
   * be sent yet.
   */
  take(stream: StreamId, operationsMax: number, bytesMax: number, nowMs: number): Operation[] {
    const batch: Operation[] = [];
    let bytes = 0;
    while (batch.length < operationsMax) {
      const read = this.#reads[this.#readsHead];
      const write = this.#nextWrite(stream, nowMs);
      const operation = earlierOf(read, write);
      if (operation === undefined) break;
      if (batch.length > 0 && bytes + operation.bytes > bytesMax) break;
      if (operation === write) this.#writes.sent(operation);
      else this.#readsHead += 1;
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
    if (this.#readsHead === this.#reads.length) {
      this.clearReads();
    } else if (this.#readsHead > SENT_READS_MAX) {
      this.#reads = this.#reads.slice(this.#readsHead);
      this.#readsHead = 0;
    }
  }

  /** The next write to send. Fails backlogged writes whose response would arrive after their deadline. */
  #nextWrite(stream: StreamId, nowMs: number): PendingOperation | undefined {
    for (;;) {
      const write = this.#writes.sendable(stream);
      if (write === undefined || this.#writeLatencyMs === undefined) return write;
      const isBacklogged = write.deadlineMs - nowMs < write.timeoutMs / 2;
      if (!isBacklogged || !isTooLate(write, nowMs, this.#writeLatencyMs)) return write;
      this.#giveUp(write, deadlineError(write, this.#writeRejection ?? this.#window.overloaded()));
    }
  }

  /** Records any response to an operation. A write's latency predicts that of the backlog behind it. */
  recordResponse(operation: PendingOperation, nowMs: number): void {
    if (!operation.isPipelined) return;
    const isBacklogged = this.#writes.next !== undefined && this.#writes.isThrottled;
    this.#writeLatencyMs = isBacklogged ? nowMs - operation.sentAtMs : undefined;
  }

  /** Records a success. `queuedMs` is how long the stream's writes wait in the node's queue. */
  recordSuccess(operation: PendingOperation, queuedMs: number): void {
    if (operation.isPipelined) this.#writes.succeeded(queuedMs);
  }

  /** Schedules another attempt of an operation that `stream` has rejected with a transient error. */
  retryLater(operation: PendingOperation, stream: StreamId, error: QuorateError, nowMs: number): void {
    // The operation has been resent on another stream, so ignore this stream's rejection.
    if (operation.stream !== stream) return;
    operation.stream = undefined;
    if (operation.isPipelined) {
      // If an earlier write is resent too, this one follows it and needs no backoff of its own.
      if (!this.#writes.returned(operation)) return;
      // The node rejected the write only because its predecessor failed, so it can be resent at once.
      if (operation.isOrphaned && error.code === "OVERLOADED") return;
      this.#writes.rejected(error.code === "OVERLOADED" || error.code === "SESSION_FULL");
      this.#writeRejection = error;
    }
    operation.lastError = error;
    const pauseMs =
      retryAfterMsOf(error) + backoffMs(operation.retries, this.#policy.backoff, this.#policy.random);
    // Add at least 1 ms, because a `retryAtMs` of 0 means that no retry is scheduled.
    operation.retryAtMs = nowMs + Math.max(1, pauseMs);
    operation.retries += 1;
    if (isTooLate(operation, operation.retryAtMs, nowMs - operation.sentAtMs)) {
      this.#giveUp(operation, deadlineError(operation, error));
      return;
    }
    if (operation.retryAtMs < this.#earliestRetryMs) this.#earliestRetryMs = operation.retryAtMs;
  }

  /** Requeues the in-flight operations of a stream that has ended, in order and with the same sequences. */
  streamEnded(stream: StreamId): void {
    const reads: PendingOperation[] = [];
    for (const operation of this.#window.operations()) {
      if (operation.stream === stream) {
        operation.stream = undefined;
        operation.uncertain = true;
        if (operation.isPipelined) this.#writes.returned(operation);
      }
      // Cancel the backoff: it applied only to this stream's node, and could exceed the recovery time.
      operation.retryAtMs = 0;
      if (!operation.isPipelined && operation.stream === undefined) reads.push(operation);
    }
    this.#writeLatencyMs = undefined;
    this.#reads = reads;
    this.#readsHead = 0;
  }

  /** Takes back an operation that `take` returned, but that never reached its stream. */
  cancelSend(operation: PendingOperation): void {
    if (operation.isPipelined && operation.stream !== undefined) {
      orphanSuccessor(operation);
      this.#writes.returned(operation);
    }
    operation.stream = undefined;
  }

  /** Marks the operations whose backoff has elapsed as ready to send. */
  releaseRetries(nowMs: number): void {
    if (nowMs < this.#earliestRetryMs) return;
    this.#earliestRetryMs = Number.POSITIVE_INFINITY;
    for (const operation of this.#window.operations()) {
      if (operation.retryAtMs === 0) continue;
      if (operation.retryAtMs <= nowMs) {
        operation.retryAtMs = 0;
        if (!operation.isPipelined) this.#reads.push(operation);
      } else if (operation.retryAtMs < this.#earliestRetryMs) {
        this.#earliestRetryMs = operation.retryAtMs;
      }
    }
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
