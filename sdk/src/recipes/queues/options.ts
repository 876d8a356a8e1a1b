import type { MutationOptions } from "../../kv/options.js";
import type { CallOptions } from "../../process/call-options.js";

/** Options of `queue`. */
export interface QueueOptions {
  /** How often a message is delivered before it becomes a dead letter. Default 10. */
  readonly attemptsMax?: number | undefined;
  /** About how many messages the queue takes in before `send` rejects with QuotaExceeded. Default 100,000. */
  readonly lengthMax?: number | undefined;
}

/** Options of `sendOp`. */
export interface MessageOptions {
  /**
   * From 0 to 9: greater ones are delivered first; of delayed and repeated messages, only the 32 or so that
   * were due first take part in that. Default 0.
   */
  readonly priority?: number | undefined;
}

/** Options of `send`. */
export interface SendOptions extends MutationOptions, MessageOptions {
  /**
   * How long to wait before the message is delivered, in milliseconds, as exactly as the clocks of the
   * servers agree. Default 0.
   */
  readonly delayMs?: number | undefined;
}

/** Options of `retry`. */
export interface RetryOptions extends CallOptions {
  /** How long to wait before it is delivered again, in milliseconds. Default 0. */
  readonly delayMs?: number | undefined;
  /** Reason, for people who look at the message if it becomes a dead letter. */
  readonly reason?: string | undefined;
}

/** How many messages a queue has, each counted once. */
export interface QueueCount {
  /** Messages waiting for a receiver. */
  readonly ready: number;
  /** Messages whose delay is not over yet. */
  readonly delayed: number;
  /** Messages that a receiver is working on. */
  readonly taken: number;
  /** Messages that failed too often, and wait for `redrive`. */
  readonly dead: number;
}

/** A message whose work threw. */
export interface ConsumeFailure {
  /** The error that the work threw. */
  readonly error: unknown;
  /** Path of the message. */
  readonly path: string;
  /** Value of the message. */
  readonly value: Uint8Array;
  /** Which delivery it was, from 1 on. */
  readonly attempt: number;
}

/** Options of `consume`. */
export interface ConsumeOptions {
  /** Aborting this signal aborts the work's own signal, waits for the work, and resolves the call. */
  readonly signal?: AbortSignal | undefined;
  /** How many messages are worked on at a time, from 1 to 1,000. Default 1. */
  readonly concurrency?: number | undefined;
  /** Resolve after this many messages have been processed successfully. Default: no limit. */
  readonly countMax?: number | undefined;
  /**
   * How long to wait before a message whose work threw is delivered again, in milliseconds: this long the
   * first time, then twice as long each time, up to an hour. Default 1,000.
   */
  readonly retryDelayMs?: number | undefined;
  /**
   * Called for each message whose work threw, before it is put back. If it throws itself, that is an uncaught
   * exception of the process. Default none.
   */
  readonly onFailure?: ((failure: ConsumeFailure) => void) | undefined;
}
