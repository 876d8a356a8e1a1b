import { bounds } from "../../bounds.js";
import { withUnknownOutcome } from "../../errors/error-class.js";
import { OutcomeUnknown } from "../../errors/quorate-error.js";
import { abortWith } from "../../process/abort-listeners.js";
import { lazyAbortController } from "../../process/lazy-abort-controller.js";
import { throwIfAborted } from "../../process/timeout.js";
import { isCancellation } from "../ownership/cancellation.js";
import { Held } from "../ownership/held.js";
import type { WithLockOptions } from "../ownership/options.js";
import type { OwnedWork } from "../ownership/run-while-owned.js";

/** Adds the default timeout of the calls whose wait for a lock is bounded. */
export function withWaitLimit<Options extends WithLockOptions>(options: Options): Options {
  return { ...options, timeoutMs: options.timeoutMs ?? bounds.lockWaitMs };
}

/**
 * Runs `work` once under a lock that was just acquired, and releases the lock; see `Quorate.withLock`.
 *
 * Invariant: this resolves only if no loss of the lock is known by the end of the release.
 */
export async function runOnce<Owned extends Held, Result>(
  lock: Owned,
  work: OwnedWork<Owned, Result>,
  { signal, holdMaxMs }: WithLockOptions,
): Promise<Result> {
  const contender = Held.contenderOf(lock);
  const { stop, forget } = workSignal(lock, signal);
  let result: Result;
  let hasStarted = false;
  try {
    // Do not start work under an aborted signal: it might wait for ever for an `abort` event.
    throwIfAborted(`withLock ${lock.key}`, signal);
    stop.throwIfAborted();
    hasStarted = true;
    result = await contender.supervise(() => work(stop, lock), holdMaxMs);
  } catch (error) {
    forget();
    const loss = await contender.finish();
    // An error for the abort says less than the reason for it, unless it identifies a write in doubt.
    const isAbort = isCancellation(error, stop) && !(error instanceof OutcomeUnknown);
    const failure = loss !== undefined && isAbort ? loss : error;
    throw hasStarted ? withUnknownOutcome(failure) : failure;
  }
  forget();
  const loss = await contender.finish();
  if (loss !== undefined) throw withUnknownOutcome(loss);
  return result;
}

/** Combines the lock's signal with the caller's, if there is one. */
function workSignal(
  lock: Held,
  signal: AbortSignal | undefined,
): { readonly stop: AbortSignal; readonly forget: () => void } {
  if (signal === undefined) return { stop: lock.signal, forget: () => undefined };
  const both = lazyAbortController(() => lock.signal.aborted);
  // Stay subscribed to the lock, so that the release stops whatever the work has left running.
  abortWith(both, [lock.signal]);
  return { stop: both.signal, forget: abortWith(both, [signal]) };
}
