import { attempt } from "../../errors/attempt.js";
import { isAuthError, isFinal } from "../../errors/classification.js";
import { withUnknownOutcome } from "../../errors/error-class.js";
import { Fenced, SessionExpired } from "../../errors/quorate-error.js";
import { abortWith } from "../../process/abort-listeners.js";
import { lazyAbortController } from "../../process/lazy-abort-controller.js";
import { pause, RETRY_PAUSE_MS, RestartPause } from "../../process/retry.js";
import { warn } from "../../process/warning.js";
import type { Held } from "./held.js";
import { nextSession } from "./next-session.js";
import type { AcquireOptions, RunFailure, RunOptions } from "./options.js";
import type { SessionClient, SessionSource } from "./queue-client.js";
import { type FailedRun, failureOf, isLost } from "./run-failure.js";

/**
 * Work to run while holding a lock or leadership. Stop promptly when `signal` is aborted, because another
 * client may already be the owner. Until it settles, the ownership is the default `fence` of the writes that
 * it makes through the same client.
 */
export type OwnedWork<Owned, Result> = (signal: AbortSignal, owned: Owned) => Result | Promise<Result>;

/** Acquires a lock or leadership on the given session. */
type Acquire<Owned> = (client: SessionClient, options: AcquireOptions) => Promise<Owned>;

/** The number of consecutive failures that triggers a process warning if there is no listener. */
const FAILURES_TO_WARN = 3;

/** Options of {@link runWhileOwned}. */
interface RunWhileOwnedOptions extends RunOptions {
  /**
   * Whether the recipe has already written keys successfully, so that an initial rejection does not indicate
   * a misconfiguration. Default false.
   */
  readonly hasStoredData?: boolean;
  /** Whether an abort of `signal` means that the ownership was reassigned, not that the caller stopped. */
  readonly isReassigned?: () => boolean;
}

/**
 * Runs `work` after each acquisition, and acquires again after a loss, on a new session if necessary.
 * `action` names the call. Resolves with the result of `work` if it returns without having lost the ownership
 * (it may have released it). Resolves with undefined if `signal` was aborted between runs or made the work
 * fail. Rejects if the first attempt is denied permission or storage is full.
 *
 * Invariants: only one run of the work is in progress at a time, each with its own ownership and token. A run
 * returns before the next starts and before this call settles. An outage or a loss ends only the current run.
 */
export async function runWhileOwned<Owned extends Held, Result>(
  sessions: SessionSource,
  action: string,
  acquire: Acquire<Owned>,
  work: OwnedWork<Owned, Result>,
  options: RunWhileOwnedOptions = {},
): Promise<Result | undefined> {
  let hasStarted = false;
  const run: OwnedWork<Owned, Result> = (signal, owned) => {
    hasStarted = true;
    return work(signal, owned);
  };
  try {
    return await runUntilDone(sessions, action, acquire, run, options);
  } catch (error) {
    throw hasStarted ? withUnknownOutcome(error) : error;
  }
}

async function runUntilDone<Owned extends Held, Result>(
  sessions: SessionSource,
  action: string,
  acquire: Acquire<Owned>,
  work: OwnedWork<Owned, Result>,
  options: RunWhileOwnedOptions,
): Promise<Result | undefined> {
  const { signal = new AbortController().signal, hasStoredData = false, isReassigned, onFailure } = options;
  const restart = new RestartPause();
  for (let hasOwned = false; !signal.aborted; hasOwned = true) {
    const begun = { hasOwned, hasStoredData: hasStoredData || hasOwned };
    const acquired = await acquireWithRetry(sessions, action, acquire, signal, begun);
    if (acquired === undefined) break;
    const { owned, client } = acquired;
    const stop = lazyAbortController(() => owned.signal.aborted);
    const forget = abortWith(stop, [owned.signal, signal]);
    const begunAtMs = performance.now();
    let failure: FailedRun | undefined;
    try {
      // Do not start work under an aborted signal: it might wait for ever for an `abort` event.
      if (stop.signal.aborted) continue;
      const result = await work(stop.signal, owned);
      if (signal.aborted || !isLost(owned)) return result;
    } catch (error) {
      const isStopped = signal.aborted;
      const isMoved = isStopped && isReassigned?.() === true;
      failure = await failureOf(error, { client, owned, signal: stop.signal, isStopped, isMoved });
    } finally {
      forget();
      // If the release times out, it continues in the background.
      await owned[Symbol.asyncDispose]().catch(() => undefined);
    }
    if (failure === undefined) continue;
    const report = { error: failure.error, key: owned.key, attempt: restart.failed(begunAtMs) };
    if (onFailure === undefined) warnOfFailure(action, report, failure.isTransient);
    else onFailure(report);
    await restart.wait(signal);
  }
  return undefined;
}

/** Reports a failure if there is no `onFailure` listener. Transient errors matter only if they recur. */
function warnOfFailure(action: string, { error, key, attempt }: RunFailure, isTransient: boolean): void {
  if (isTransient && attempt !== FAILURES_TO_WARN) return;
  const repetition = isTransient ? `the work on ${key} has failed ${attempt} times in a row: ` : "";
  warn(error.code, `${action}: ${repetition}${error.message}`);
}

/**
 * Acquires the ownership, retrying until an error is final. Quota errors are final only until the recipe has
 * stored a key, and permission errors until it has been the owner. Returns undefined if aborted.
 */
async function acquireWithRetry<Owned>(
  sessions: SessionSource,
  action: string,
  acquire: Acquire<Owned>,
  signal: AbortSignal,
  { hasOwned, hasStoredData }: { readonly hasOwned: boolean; readonly hasStoredData: boolean },
): Promise<{ readonly owned: Owned; readonly client: SessionClient } | undefined> {
  let wasQueued = hasStoredData;
  while (!signal.aborted) {
    try {
      const client = await attempt(() => nextSession(sessions, action, signal));
      try {
        return { owned: await acquire(client, { signal }), client };
      } catch (error) {
        if (isFinal(error, !wasQueued) || (!hasOwned && isAuthError(error))) throw error;
        // The contender has been queued before, so a later rejection is not a setup error.
        wasQueued ||= error instanceof SessionExpired || error instanceof Fenced;
      }
    } catch (error) {
      if (!signal.aborted) throw error;
    }
    await pause(RETRY_PAUSE_MS);
  }
  return undefined;
}
