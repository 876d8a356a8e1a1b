import type { QuorateError } from "../../errors/quorate-error.js";
import type { CallOptions } from "../../process/call-options.js";

/** Options of calls that wait for others: `lock`, `campaign`, `until`, `barrier` and the like. */
export interface AcquireOptions extends CallOptions {
  /** How long to wait for the ownership, in milliseconds. Default forever. */
  readonly timeoutMs?: number | undefined;
}

/** A callback for calls that have to wait for other clients. */
export interface WaitListener {
  /**
   * Called once when the call starts to wait because another client is the owner. An error from it becomes an
   * uncaught exception. Default none.
   */
  readonly onWait?: (() => void) | undefined;
}

/** Options of `lock` and similar calls. */
export interface LockOptions extends AcquireOptions, WaitListener {
  /** Value of the entry in the queue, for people who look at it. Default empty. */
  readonly value?: string | Uint8Array | undefined;
}

/** Options of `requestRelease`. */
export interface ReleaseRequestOptions extends CallOptions {
  /** Reason, for the owner to read. Default empty. */
  readonly note?: string | undefined;
}

/** A run of owned work that failed for a reason that passes. The work begins again. */
export interface RunFailure {
  /** The error that the work threw. */
  readonly error: QuorateError;
  /** Key of the lock, leadership or partition that it owned. */
  readonly key: string;
  /** How many runs have failed in a row, from 1 on. */
  readonly attempt: number;
}

/** Callbacks of a call that restarts its work. */
export interface RunListeners {
  /**
   * Called when the work failed for a reason that passes, before it begins again. If it throws itself, that
   * is an uncaught exception of the process. Default: a warning of the process (`process.emitWarning`) when
   * that happens for the third time in a row.
   */
  readonly onFailure?: ((failure: RunFailure) => void) | undefined;
}

/** Options of `runWhileLeading` and similar calls. */
export interface RunOptions extends RunListeners {
  /**
   * Aborting this signal aborts the work's own signal, waits for the work, and releases the lock or
   * leadership.
   */
  readonly signal?: AbortSignal | undefined;
}

/** Options of `runWhileLocked`. */
export interface RunLockedOptions extends RunOptions, Pick<LockOptions, "value"> {}
