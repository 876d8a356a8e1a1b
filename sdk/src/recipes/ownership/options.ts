import type { QuorateError } from "../../errors/quorate-error.ts";
import type { MutationOptions } from "../../kv/options.ts";
import type { CallOptions } from "../../process/call-options.ts";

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
export interface ReleaseRequestOptions extends MutationOptions {
  /** A reason to show to the holder. Default: empty. */
  readonly note?: string | undefined;
}

/** A run of the work that failed, without ending the call. */
export interface RunFailure {
  /**
   * An error of the SDK that the work threw. Any other error is the `cause` of JobFailed or, if the ownership
   * had been lost by then, of Fenced.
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
   * Called after each failure that does not end the call. An error from this callback becomes an uncaught
   * exception. Default: emit a process warning.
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

/** Options of the calls whose work has an end: `consume` and `everyCron`. */
export interface DrainOptions {
  /** Aborting this signal stops the call, as `close` does. It resolves once the running work has ended. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Milliseconds that running work gets to finish after a stop, before its own signal is aborted. Work that
   * ends after that has not succeeded. Default 5,000.
   */
  readonly drainMs?: number | undefined;
}
