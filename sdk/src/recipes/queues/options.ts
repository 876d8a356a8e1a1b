import type { MutationOptions } from "../../kv/options.ts";
import type { CallOptions } from "../../process/call-options.ts";
import type { DrainOptions } from "../ownership/options.ts";

/** Options of `queue`. */
export interface QueueOptions {
  /**
   * The maximum number of deliveries before a message becomes a dead letter. Up to ten deliveries that a
   * shutdown of the consumer interrupted do not count. With 1, they do, so no work is repeated. Default 10.
   */
  readonly attemptsMax?: number | undefined;
  /** The approximate number of messages above which `send` rejects with QuotaExceeded. Default 100,000. */
  readonly lengthMax?: number | undefined;
}

/** Options of `sendOp`. */
export interface MessageOptions {
  /**
   * From 0 to 9; higher priorities are delivered first. Among delayed and redelivered messages, priority
   * applies only to the 32 or so that became due first. Default 0.
   */
  readonly priority?: number | undefined;
}

/** Options of `send`. */
export interface SendOptions extends MutationOptions, MessageOptions {
  /**
   * Milliseconds to wait before delivering the message. Its accuracy depends on the clock skew between the
   * servers. Default 0.
   */
  readonly delayMs?: number | undefined;
}

/** Options of `deadLetters`. */
export interface DeadLetterOptions extends CallOptions {
  /** The most letters to return. A page of large messages has fewer. Default 100. */
  readonly limit?: number | undefined;
  /** List only the letters after this path, which is the last of the previous page. */
  readonly after?: string | undefined;
}

/** Options of `redrive`. */
export interface RedriveOptions extends MutationOptions {
  /** The paths of the dead letters to return. Default: all. */
  readonly letters?: readonly string[] | undefined;
}

/** Options of `retry`. */
export interface RetryOptions extends CallOptions {
  /** How long to wait before it is delivered again, in milliseconds. Default 0. */
  readonly delayMs?: number | undefined;
  /** A reason to store with the message if it becomes a dead letter. */
  readonly reason?: string | undefined;
}

/** A message for which the `work` function threw an error. */
export interface ConsumeFailure {
  /** The error that the work threw. */
  readonly error: unknown;
  /** Path of the message. */
  readonly path: string;
  /** Value of the message. */
  readonly value: Uint8Array;
  /** The delivery count, starting at 1. */
  readonly attempt: number;
}

/** Options of `consume`. */
export interface ConsumeOptions extends DrainOptions {
  /** The number of messages to process concurrently, from 1 to 1,000. Default 1. */
  readonly concurrency?: number | undefined;
  /** Resolve after this many messages have been processed successfully. Default: no limit. */
  readonly countMax?: number | undefined;
  /**
   * How long to wait before a message whose work threw is delivered again, in milliseconds: this long the
   * first time, then twice as long each time, up to an hour. Default 1,000.
   */
  readonly retryDelayMs?: number | undefined;
  /**
   * Called for each message whose work threw, before the message is returned to the queue. An error from this
   * callback becomes an uncaught exception. Default: emit a process warning.
   */
  readonly onFailure?: ((failure: ConsumeFailure) => void) | undefined;
}
