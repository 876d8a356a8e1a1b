import { isAuthError, isFinal, isRecoverable } from "../../errors/classification.js";
import { Fenced, QuorateError, SessionExpired } from "../../errors/quorate-error.js";
import { errorsIn } from "../../errors/suppressed.js";
import { abortWith } from "../../process/abort-listeners.js";
import { lazyAbortController } from "../../process/lazy-abort-controller.js";
import { DISTURBED_PAUSE_MS, pause, RestartPause } from "../../process/retry.js";
import type { Held } from "./held.js";
import { nextSession } from "./next-session.js";
import type { AcquireOptions, RunFailure, RunOptions } from "./options.js";
import { isCausedByOutage } from "./outage.js";
import type { SessionClient, SessionSource } from "./queue-client.js";

/**
 * Work to run while holding a lock or leadership. Stop promptly when `signal` is aborted, because another
 * client may already be the owner. Pass the ownership as `fence` with every write that only the owner may
 * make.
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
}

/**
 * Runs `work` after each acquisition, and acquires again after a loss, on a new session if necessary.
 * `action` names the call. Resolves with the result of `work` if it returns without having lost the ownership
 * (it may have released it). Resolves with undefined if `signal` was aborted between runs or made the work
 * fail. Rejects if the first attempt is denied permission or storage is full.
 *
 * Invariants: only one run of the work is in progress at a time, each with its own ownership and token. A run
 * returns before the next starts and before this call settles. An outage aborts only the current run.
 */
export async function runWhileOwned<Owned extends Held, Result>(
  sessions: SessionSource,
  action: string,
  acquire: Acquire<Owned>,
  work: OwnedWork<Owned, Result>,
  options: RunWhileOwnedOptions = {},
): Promise<Result | undefined> {
  const {
    signal = new AbortController().signal,
    hasStoredData = false,
    onFailure = warnOf(action),
  } = options;
  const restart = new RestartPause();
  for (let hasOwned = false; !signal.aborted; hasOwned = true) {
    const begun = { hasOwned, hasStoredData: hasStoredData || hasOwned };
    const acquired = await acquireWithRetry(sessions, action, acquire, signal, begun);
    if (acquired === undefined) break;
    const { owned, client } = acquired;
    const stop = lazyAbortController(() => owned.signal.aborted);
    const forget = abortWith(stop, [owned.signal, signal]);
    const begunAtMs = performance.now();
    let failure: QuorateError | undefined;
    try {
      // Do not start work under an aborted signal: it might wait for ever for an `abort` event.
      if (stop.signal.aborted) continue;
      const result = await work(stop.signal, owned);
      if (signal.aborted || !isLost(owned)) return result;
    } catch (error) {
      const wasAborted = signal.aborted || isLost(owned);
      if (wasAborted && isCausedByAbort(error, stop.signal)) continue;
      const errors = errorsIn(error);
      // Work that released the lock itself intended to stop, so it is not restarted.
      if (wasAborted || owned.isReleased || !errors.every(isRecoverable)) throw error;
      [failure] = errors;
      if (failure !== undefined && !(await isCausedByOutage(failure, client, owned))) throw error;
    } finally {
      forget();
      // If the release times out, it continues in the background.
      await owned[Symbol.asyncDispose]().catch(() => undefined);
    }
    if (failure === undefined) continue;
    onFailure({ error: failure, key: owned.key, attempt: restart.failed(begunAtMs) });
    await restart.wait(signal);
  }
  return undefined;
}

/** Whether the ownership ended without its owner releasing it. */
function isLost({ signal, isReleased }: Held): boolean {
  return signal.aborted && !isReleased;
}

/** The default `onFailure` listener, which warns about work that keeps failing. */
function warnOf(action: string): (failure: RunFailure) => void {
  return ({ error, key, attempt }) => {
    if (attempt !== FAILURES_TO_WARN) return;
    process.emitWarning(
      `${action}: the work on ${key} has failed ${attempt} times in a row: ${error.message}`,
      {
        type: "QuorateWarning",
        code: error.code,
      },
    );
  };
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
      const client = await nextSession(sessions, action, signal);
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
    await pause(DISTURBED_PAUSE_MS);
  }
  return undefined;
}

/**
 * Whether the work failed because it was stopped: one of its calls was cancelled, or threw the signal's
 * reason.
 */
export function isCausedByAbort(thrown: unknown, { reason }: AbortSignal): boolean {
  return errorsIn(thrown).every(
    (error) =>
      error === reason ||
      error instanceof QuorateError ||
      (error instanceof Error && error.name === "AbortError"),
  );
}
