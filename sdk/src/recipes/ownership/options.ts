import type { QuorateError } from "../../errors/quorate-error.js";
import type { CallOptions } from "../../process/call-options.js";

/** Options of calls that wait for others: `lock`, `campaign`, `until`, `barrier` and the like. */
export interface AcquireOptions extends CallOptions {
  /** Milliseconds to wait. Default: no limit. */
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

/** A limit on how long a lock is held. */
export interface HoldLimit {
  /**
   * Milliseconds after which a lock that is still held is released, and its signal is aborted with Fenced.
   * It frees the lock from work that hangs in a process that is otherwise healthy. Default: no limit.
   */
  readonly holdMaxMs?: number | undefined;
}

/** Options of `lock` and similar calls. */
export interface LockOptions extends AcquireOptions, WaitListener, HoldLimit {
  /** A value to store in the queue entry, such as a description of the holder. Default: empty. */
  readonly value?: string | Uint8Array | undefined;
}

/** Options of `withLock`. */
export interface WithLockOptions extends LockOptions {
  /** Milliseconds to wait for the lock. It does not limit the work; `holdMaxMs` does. Default 30,000. */
  readonly timeoutMs?: number | undefined;
  /** Cancels the wait or, once the work has started, aborts the work's signal. */
  readonly signal?: AbortSignal | undefined;
}

/** Options of `lockDetached` and `tryLockDetached`. */
export interface DetachedLockOptions extends Omit<LockOptions, "holdMaxMs"> {
  /** Milliseconds to wait for the lock. Default 30,000. */
  readonly timeoutMs?: number | undefined;
}

/** Options of `requestRelease`. */
export interface ReleaseRequestOptions extends CallOptions {
  /** A reason to show to the holder. Default: empty. */
  readonly note?: string | undefined;
}

/** A run of the work that failed, without ending the call. */
export interface RunFailure {
  /**
   * The transient error that the work threw. If the work threw an error of its own after it had lost the
   * ownership, this is Fenced, with that error as its `cause`. `everyCron` also reports all other errors.
   */
  readonly error: QuorateError;
  /** The key of the lock, leadership or partition held during the failed run. */
  readonly key: string;
  /** The number of consecutive failed runs, starting at 1. */
  readonly attempt: number;
}

/** Callbacks for calls that restart their `work` function after a failure. */
export interface RunListeners {
  /**
   * Called when the work fails with a transient error, or with an error of its own after it has lost the
   * ownership. An error from this callback becomes an uncaught exception. Default: emit a process warning
   * (`process.emitWarning`), for transient errors only on the third consecutive failure.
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
