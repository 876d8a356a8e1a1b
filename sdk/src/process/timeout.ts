import { duration } from "../errors/duration.ts";
import { gaveUp } from "../errors/give-up.ts";
import { Cancelled, type QuorateError } from "../errors/quorate-error.ts";
import { onAbort, onceAborted } from "./abort-listeners.ts";
import type { CallOptions } from "./call-options.ts";
import { Deadline } from "./deadline.ts";

/** Waits for `work` until `timeoutMs` elapses or the signal is aborted. Does not cancel `work`. */
export function untilDeadline<T>(
  work: Promise<T>,
  timeoutMs: number,
  timeoutError: () => QuorateError,
  signal?: AbortSignal,
): Promise<T> {
  return new Promise<T>((resolve, reject) => {
    const settle = (end: () => void): void => {
      deadline.cancel();
      forget?.();
      end();
    };
    const deadline = new Deadline(timeoutMs, () => settle(() => reject(timeoutError())));
    const forget =
      signal === undefined ? undefined : onAbort(signal, () => settle(() => reject(signal.reason)));
    work.then(
      (value) => settle(() => resolve(value)),
      (error: unknown) => settle(() => reject(error)),
    );
  });
}

/** Waits for `work`, or rejects with the signal's reason once it is aborted. Does not cancel `work`. */
export function unlessAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise<T>((resolve, reject) => {
    const forget = onceAborted(signal, () => reject(signal.reason));
    void work.then(resolve, reject).then(forget);
  });
}

/** Throws Cancelled if the signal is already aborted. `action` names the operation in the error message. */
export function throwIfAborted(action: string, signal: AbortSignal | undefined): void {
  if (signal?.aborted) throw new Cancelled(`${action}: aborted`, { cause: signal.reason });
}

/**
 * Waits for `work`, subject to a call's timeout and signal, without cancelling it. Rejects with Cancelled on
 * abort, and on timeout with DeadlineExceeded or the error from `lastError`. `action` starts the error
 * message.
 */
export async function within<T>(
  work: Promise<T>,
  action: string,
  { signal, timeoutMs }: CallOptions,
  defaultTimeoutMs: number,
  lastError: () => QuorateError | undefined = () => undefined,
): Promise<T> {
  const waitMs = timeoutMs ?? defaultTimeoutMs;
  const late = (): QuorateError => gaveUp(`${action} within ${duration(waitMs)}`, lastError());
  try {
    return await untilDeadline(work, signal?.aborted ? 0 : waitMs, late, signal);
  } catch (error) {
    throw signal?.aborted ? new Cancelled(`${action}: aborted`, { cause: signal.reason }) : error;
  }
}
