import { bounds } from "../bounds.ts";
import { isTemporary } from "../errors/classification.ts";
import { FutureRevision } from "../errors/quorate-error.ts";
import { onceAborted } from "./abort-listeners.ts";
import { type BackoffOptions, backoffMs } from "./backoff.ts";
import { Deadline } from "./deadline.ts";

/**
 * The delay before retrying after a transient error, in milliseconds. An election takes several times as
 * long.
 */
export const RETRY_PAUSE_MS = 200;

/** Resolves after `ms` milliseconds. */
export function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

/**
 * The longest delay before a rejected call is retried, in milliseconds. An operator has to fix the cause
 * first.
 */
const REJECTED_PAUSE_MAX_MS = 10_000;

/** Delays between attempts. They grow after permission or quota errors, and stay short after other errors. */
export class RejectionBackoff {
  #nextMs = RETRY_PAUSE_MS;

  /** Waits before the next attempt after `error`. */
  async wait(error: unknown): Promise<void> {
    if (isTemporary(error)) this.#nextMs = RETRY_PAUSE_MS;
    await pause(this.#nextMs);
    if (!isTemporary(error)) this.#nextMs = Math.min(2 * this.#nextMs, REJECTED_PAUSE_MAX_MS);
  }

  /** Resets the delay after an attempt that was not rejected. */
  reset(): void {
    this.#nextMs = RETRY_PAUSE_MS;
  }
}

/**
 * The backoff before failed work restarts. After an outage, the work runs again within half of a typical TTL.
 */
const restartPauses: BackoffOptions = { baseMs: RETRY_PAUSE_MS, maxMs: 5_000 };

/**
 * The backoff before failed work is restarted. It grows while the work keeps failing soon after it starts.
 */
export class RestartPause {
  #failures = 0;

  /**
   * Records the failure of a run that started at `begunAtMs`, and returns the number of consecutive failures.
   */
  failed(begunAtMs: number): number {
    if (performance.now() - begunAtMs > restartPauses.maxMs) this.#failures = 0;
    this.#failures += 1;
    return this.#failures;
  }

  /** Waits before the next run. Returns early if the signal is aborted. */
  wait(signal: AbortSignal): Promise<void> {
    return pauseUnlessAborted(backoffMs(this.#failures, restartPauses, Math.random), signal);
  }
}

/** Resolves after `ms` milliseconds, or once the signal is aborted. Keeps the process alive until then. */
export function pauseUnlessAborted(ms: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      clearTimeout(timer);
      forget();
      resolve();
    };
    const timer = setTimeout(end, ms);
    const forget = onceAborted(signal, () => queueMicrotask(end));
  });
}

/** Retries a call after transient errors. Rejects once the signal is aborted. */
export async function retryTemporary<T>(call: () => Promise<T>, signal: AbortSignal): Promise<T> {
  for (;;) {
    try {
      return await call();
    } catch (error) {
      if (signal.aborted || !isTemporary(error)) throw error;
      await pause(RETRY_PAUSE_MS);
    }
  }
}

/** How long a read is retried. */
interface ServedOptions {
  /**
   * How long to retry while no node can serve the read, in milliseconds. The default is the same as for a
   * watch.
   */
  readonly unservedTimeoutMs?: number | undefined;
  /**
   * How long to retry after FutureRevision, in milliseconds. A lagging node catches up soon, but a revision
   * from a different store may never be reached. Default: `unservedTimeoutMs`.
   */
  readonly futureTimeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Retries a read until a node serves it, with the same timeout as a watch. Rejects if the signal is aborted.
 */
export async function untilServed<T>(
  read: () => Promise<T>,
  { unservedTimeoutMs = bounds.watchUnservedMs, futureTimeoutMs = unservedTimeoutMs, signal }: ServedOptions,
): Promise<T> {
  const unserved = new Deadline(unservedTimeoutMs);
  const future = new Deadline(futureTimeoutMs);
  try {
    for (;;) {
      try {
        return await read();
      } catch (error) {
        const { passed } = error instanceof FutureRevision ? future : unserved;
        if (signal?.aborted || !isTemporary(error) || passed) throw error;
      }
      await pause(RETRY_PAUSE_MS);
    }
  } finally {
    unserved.cancel();
    future.cancel();
  }
}
