import type { TraceContext } from "#proto";
import { isMutation, type OperationRequest, type OperationResponse } from "../calls/operation.ts";
import { currentTrace } from "../calls/trace-context.ts";
import type { QuorateError } from "../errors/quorate-error.ts";

/** Identity of a stream operations are sent on. */
export type StreamId = object & {
  /** See `pageProgress`. */
  pageProgress?(timeoutMs: number): () => boolean;
};

/** An operation to enqueue. */
export interface OperationSpec {
  readonly request: OperationRequest;
  readonly bytes: number;
  readonly timeoutMs: number;
  /** Whether the timeout restarts while the response is arriving. */
  readonly isPage?: boolean;
  readonly succeed: (response: OperationResponse) => void;
  readonly fail: (error: QuorateError) => void;
}

/**
 * An operation that has no final response yet. It is no object literal: if V8 finds most objects of a literal
 * alive, as with many calls in flight, it allocates all later ones in the old generation.
 */
export class PendingOperation {
  /**
   * The sequence number. It is reassigned if an outcome query invalidates it before the mutation is applied;
   * see `OperationQueue.#renumber`.
   */
  sequence: number;
  readonly request: OperationRequest;
  /** The operation's trace span, if any. */
  readonly trace: TraceContext | undefined = currentTrace();
  readonly bytes: number;
  /** The caller's deadline, on the queue's clock. */
  deadlineMs: number;
  /** Whether the timeout restarts while the response is arriving. */
  readonly isPage: boolean;
  /** For a page: whether its stream has received data since it was sent, or since the previous check. */
  hasProgressed: (() => boolean) | undefined;
  /** The original timeout, for error messages. */
  readonly timeoutMs: number;
  succeed: (response: OperationResponse) => void;
  fail: (error: QuorateError) => void;
  /** The stream on which it is in flight; undefined if it is not in flight. */
  stream: StreamId | undefined;
  /**
   * Whether any attempt may have been applied without a response confirming it. Reset only when the
   * operation is renumbered, which proves that no attempt was applied.
   */
  uncertain = false;
  /** Set if the caller wants no further attempt, unless one is needed to learn the outcome. */
  withdrawal: QuorateError | undefined;
  /** The time at which the operation was last sent. */
  sentAtMs = 0;
  /** The number of retryable rejections so far. */
  retries = 0;
  /** The time of the next retry, or 0 if none is scheduled. */
  retryAtMs = 0;
  /** The error of the last retryable rejection. */
  lastError: QuorateError | undefined;
  /** Whether the operation has completed and left the queue. */
  settled = false;
  /** Whether it goes through the `WritePipeline`. */
  readonly isPipelined: boolean;
  /** Whether the predecessor that its attempt in flight names has failed. */
  isOrphaned = false;
  /** The previous and next operations in the `WritePipeline`. */
  earlier: PendingOperation | undefined;
  later: PendingOperation | undefined;

  constructor(sequence: number, spec: OperationSpec, nowMs: number) {
    this.sequence = sequence;
    this.request = spec.request;
    this.bytes = spec.bytes;
    this.deadlineMs = nowMs + spec.timeoutMs;
    this.isPage = spec.isPage === true;
    this.timeoutMs = spec.timeoutMs;
    this.succeed = spec.succeed;
    this.fail = spec.fail;
    this.isPipelined = spec.request.case === "txn" || isMutation(spec.request);
  }
}
