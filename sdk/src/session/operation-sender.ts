import type { Operation } from "#proto";
import { bounds } from "../bounds.ts";
import {
  checkedBytes,
  converted,
  isPage,
  type OperationRequest,
  type OperationResponse,
} from "../calls/operation.ts";
import { callName } from "../errors/call-name.ts";
import {
  Cancelled,
  InvalidArgument,
  type MutationId,
  OutcomeUnknown,
  type QuorateError,
} from "../errors/quorate-error.ts";
import type { ClientOptions } from "../options/options.ts";
import type { CallOptions, WithdrawOptions } from "../process/call-options.ts";
import { DeadlineTicks } from "../process/deadline.ts";
import { elapsedMs } from "../process/elapsed.ts";
import { immediately } from "../process/immediate.ts";
import { cancelOnAbort } from "./abort.ts";
import { OperationQueue } from "./operation-queue.ts";
import { retainedBytes } from "./retained-bytes.ts";
import type { SessionStream } from "./session-stream.ts";
import type { SizeLimits } from "./size-limits.ts";

/** What {@link OperationSender} needs from its session. */
export interface SenderOptions extends Pick<ClientOptions, "backoff" | "requestTimeoutMs"> {
  readonly mutationId: (sequence: number) => MutationId;
  /** Returns the current stream, or undefined while disconnected. */
  readonly stream: () => SessionStream | undefined;
  /** Returns the error that currently prevents the session from working, if any. */
  readonly lastError: () => QuorateError | undefined;
  /** Returns the shortest interval at which rejected operations are sent again, in milliseconds. */
  readonly retryIntervalMs: () => number;
  /** Called when no operation is pending any more. */
  readonly onDrained: () => void;
}

/**
 * Sends a session's operations. Those issued in one event-loop iteration are batched into one message, which
 * is sent once the stream is writable. Each operation fails at its deadline.
 */
export class OperationSender {
  readonly queue: OperationQueue;
  /** Undefined while they are not known. */
  sizeLimits: SizeLimits | undefined;
  readonly #options: SenderOptions;
  #flushScheduled = false;
  /** Bytes of values in the results of writes since the session was last idle. */
  #retainedBytes = 0;
  #retriedAtMs = Number.NEGATIVE_INFINITY;
  #ticker: NodeJS.Timeout | undefined;

  constructor(options: SenderOptions) {
    this.#options = options;
    this.queue = new OperationQueue({
      mutationId: options.mutationId,
      pendingMax: bounds.pendingOperationsMax,
      doubtSpanMax: bounds.doubtSpanMax,
      backoff: options.backoff,
      random: Math.random,
    });
  }

  run<T>(
    request: OperationRequest,
    convert: (response: OperationResponse) => T,
    options: CallOptions & WithdrawOptions,
  ): Promise<T> {
    return new Promise<T>((resolve, reject) => {
      const bytes = checkedBytes(request);
      this.sizeLimits?.check(request, bytes);
      const { signal, withdraw } = options;
      if (signal?.aborted)
        throw new Cancelled(`${callName(request.case)}: aborted before it was sent`, {
          cause: signal.reason,
        });
      const { queue } = this;
      if (queue.isFull) {
        // Reject in a later event-loop iteration. Otherwise a caller that retries in a tight loop would
        // starve everything else, including keepalives.
        immediately(() => reject(queue.overloaded()));
        return;
      }
      const operation = queue.add(
        {
          request,
          bytes,
          timeoutMs: options.timeoutMs ?? this.#options.requestTimeoutMs,
          isPage: isPage(request, options),
          succeed: (response) => {
            this.#retainedBytes += retainedBytes(response);
            try {
              const mutationId = (): MutationId => this.#options.mutationId(operation.sequence);
              resolve(converted(request, response, convert, mutationId));
            } catch (error) {
              if (error instanceof OutcomeUnknown) queue.doubt(operation.sequence);
              reject(error);
            }
          },
          fail: reject,
        },
        performance.now(),
      );
      this.scheduleFlush();
      this.#startTicking();
      if (signal !== undefined) cancelOnAbort(operation, signal, (reason) => queue.giveUp(operation, reason));
      if (withdraw !== undefined)
        cancelOnAbort(operation, withdraw, (reason) => queue.withdraw(operation, reason));
    });
  }

  /** Schedules a single flush for this event-loop iteration. */
  scheduleFlush(): void {
    if (this.#flushScheduled) return;
    this.#flushScheduled = true;
    // Immediates run after the event loop's I/O phase, so the batch includes all operations triggered by the
    // replies just received, and an idle process still sends without delay.
    immediately(() => {
      this.#flushScheduled = false;
      this.flush();
    });
  }

  /** Sends queued operations while the stream is writable. */
  flush(): void {
    const stream = this.#options.stream();
    if (stream === undefined) return;
    const { queue } = this;
    const nowMs = performance.now();
    while (queue.hasReady && stream.writable) {
      const batch = queue.take(stream, bounds.batchOperationsMax, bounds.batchBytesMax, nowMs);
      if (batch.length === 0) return;
      stream.send(batch, queue.lowestPending);
    }
  }

  /**
   * Whether a replaced stream may still deliver responses: it has operations in flight, and has not been
   * silent for long.
   */
  mayRespond(stream: SessionStream): boolean {
    const oldest = this.queue.oldestMessage(stream);
    if (oldest === undefined) return false;
    return performance.now() - Math.max(oldest.sentAtMs, stream.receivedAtMs) < bounds.silenceTimeoutMs;
  }

  /** Fails an operation that cannot be encoded. */
  unsendable({ sequence, operation }: Operation, cause: unknown): void {
    const message = `${callName(operation.case ?? "")}: cannot send the request: ${String(cause)}`;
    this.queue.unsendable(Number(sequence), new InvalidArgument(message, { cause }));
  }

  /** Stops sending, and fails all operations except those in flight on the stream `draining`, if given. */
  stop(reason: QuorateError, draining?: SessionStream): void {
    this.queue.giveUpAll(reason, draining);
    if (this.queue.size === 0) this.#stopTicking();
  }

  #startTicking(): void {
    if (this.#ticker !== undefined) return;
    const ticks = new DeadlineTicks(bounds.tickMs, performance.now());
    this.#ticker = setInterval(() => this.#tick(ticks), bounds.tickMs);
  }

  #stopTicking(): void {
    clearInterval(this.#ticker);
    this.#ticker = undefined;
  }

  #tick(ticks: DeadlineTicks): void {
    const { queue } = this;
    const nowMs = performance.now();
    const judgedMs = ticks.tick(nowMs);
    // Deferred, so that responses already waiting in the sockets are read first.
    if (queue.mayExpire(judgedMs)) immediately(() => queue.expire(judgedMs, this.#options.lastError()));
    if (elapsedMs(this.#retriedAtMs) >= this.#options.retryIntervalMs()) {
      this.#retriedAtMs = nowMs;
      queue.releaseRetries(nowMs);
    }
    if (queue.hasReady) this.flush();
    if (queue.size > 0) return;
    if (this.#retainedBytes > bounds.idleResultBytesMax)
      this.#options.stream()?.acknowledge(queue.lowestPending);
    this.#retainedBytes = 0;
    this.#options.onDrained();
    this.#stopTicking();
  }
}
