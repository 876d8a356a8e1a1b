import { attempt } from "../../errors/attempt.ts";
import { isAuthError, isFinal } from "../../errors/classification.ts";
import { withUnknownOutcome } from "../../errors/error-class.ts";
import { Fenced, type QuorateError, SessionExpired } from "../../errors/quorate-error.ts";
import { abortWith } from "../../process/abort-listeners.ts";
import { lazyAbortController } from "../../process/lazy-abort-controller.ts";
import { pause, RETRY_PAUSE_MS, RestartPause } from "../../process/retry.ts";
import type { Held } from "./held.ts";
import { nextSession } from "./next-session.ts";
import type { AcquireOptions, RunOptions } from "./options.ts";
import type { SessionClient, SessionSource } from "./recipe-client.ts";
import { isLost } from "./run.ts";
import { failureOf, warnOfFailure } from "./run-failure.ts";

/**
 * Work to run while holding a lock or leadership. Stop promptly when `signal` is aborted, because another
 * client may already be the owner. Pass `owned` as the `fence` of each write. As a safety net, it is also the
 * default for the writes that the work makes through the same client.
 */
export type OwnedWork<Owned, Result> = (signal: AbortSignal, owned: Owned) => Result | Promise<Result>;

/** Acquires a lock or leadership on the given session. */
type Acquire<Owned> = (client: SessionClient, options: AcquireOptions) => Promise<Owned>;

/** Options of {@link runWhileOwned}. */
interface RunWhileOwnedOptions extends RunOptions {
  /**
   * Whether the recipe has already written keys successfully, so that an initial rejection does not indicate
   * a misconfiguration. Default false.
   */
  readonly hasStoredData?: boolean;
  /** Whether the work also runs again after an error of its own. Default false. */
  readonly survivesErrors?: boolean;
}

/**
 * Runs `work` after each acquisition, and acquires again after a loss, on a new session if necessary.
 * `action` names the call. Resolves with the result of `work` if it returns without having lost the ownership
 * (it may have released it). Resolves with undefined after `close`, and if `signal` stopped it between runs
 * or made the work fail. Rejects if the first attempt is denied permission or storage is full.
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
    return await sessions.work.untilStopped(options.signal, ({ signal }) =>
      runUntilDone(sessions, action, acquire, run, { ...options, signal }),
    );
  } catch (error) {
    throw hasStarted ? withUnknownOutcome(error) : error;
  }
}

async function runUntilDone<Owned extends Held, Result>(
  sessions: SessionSource,
  action: string,
  acquire: Acquire<Owned>,
  work: OwnedWork<Owned, Result>,
  options: RunWhileOwnedOptions & { readonly signal: AbortSignal },
): Promise<Result | undefined> {
  const { signal, hasStoredData = false, survivesErrors = false } = options;
  const { onFailure = (failure) => warnOfFailure(action, failure) } = options;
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
      if (stop.signal.aborted) continue;
      const result = await work(stop.signal, owned);
      // The caller may not know of `close`, and would take the result of interrupted work for a success.
      if (sessions.work.closing.aborted) return undefined;
      if (signal.aborted || !isLost(owned.signal)) return result;
    } catch (error) {
      const isStopped = signal.aborted;
      failure = await failureOf(error, { client, owned, signal: stop.signal, isStopped, survivesErrors });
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
