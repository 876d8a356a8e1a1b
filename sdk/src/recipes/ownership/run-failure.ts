import { isRecoverable } from "../../errors/classification.ts";
import { propertyOf } from "../../errors/property.ts";
import { Fenced, FutureRevision, OwnershipLost, type QuorateError } from "../../errors/quorate-error.ts";
import { errorsIn } from "../../errors/suppressed.ts";
import { runError } from "../../errors/thrown-text.ts";
import { isWaitTimeout } from "../../errors/wait-timeout.ts";
import { compare } from "../../kv/compare.ts";
import { warn } from "../../process/warning.ts";
import { isCancellation } from "./cancellation.ts";
import { Held } from "./held.ts";
import { HoldExceeded } from "./hold-limit.ts";
import type { RunFailure } from "./options.ts";
import type { SessionClient } from "./recipe-client.ts";
import { isLost } from "./run.ts";

/** A run of a long-running recipe's work that has thrown. */
interface FailedRun {
  readonly client: SessionClient;
  readonly owned: Held;
  /** Aborted by a stop, and by the end of the ownership. */
  readonly signal: AbortSignal;
  /** Whether the recipe has been asked to stop. */
  readonly isStopped: boolean;
  /** Whether the recipe continues after the work's own errors too. */
  readonly survivesErrors: boolean;
}

/** Reports a failure for which the application has no listener. `action` names the recipe's call. */
export function warnOfFailure(action: string, { error, key }: Pick<RunFailure, "error" | "key">): void {
  const message = error.message.startsWith(`${key}: `)
    ? error.message
    : `${key}: the run failed: ${error.message}`;
  warn(error.code, `${action} ${message}`);
}

/**
 * Decides what an error from the work means. Returns the failure to report, or undefined if the work only
 * obeyed its signal. Throws the error if it must end the recipe.
 *
 * Invariant: no error ends the recipe once the ownership is lost, since a library may turn an abort into
 * any error.
 */
export async function failureOf(error: unknown, run: FailedRun): Promise<QuorateError | undefined> {
  const { client, owned, signal, isStopped, survivesErrors } = run;
  if (isLost(owned.signal)) return afterLoss(error, run);
  if (isStopped && isCancellation(error, signal)) return undefined;
  if (survivesErrors) return runError(owned.key, error);
  // Work that released the lock itself intended to stop, so it is not restarted.
  if (isStopped || owned.isReleased) throw error;
  const errors = errorsIn(error);
  const [first] = errors;
  if (errors.every(isRecoverable) && isRecoverable(first)) {
    if (await isCausedByOutage(first, client, owned)) return first;
    throw error;
  }
  // The work may have seen the loss before this client did, for example through a fenced write.
  if ((await Held.contenderOf(owned).finish()) === undefined) throw error;
  return afterLoss(error, run);
}

function afterLoss(cause: unknown, { owned, signal }: FailedRun): QuorateError | undefined {
  if (cause instanceof HoldExceeded) return cause;
  if (isCancellation(cause, signal)) return undefined;
  const message = typeof cause === "string" ? cause : propertyOf(cause, "message");
  const detail = typeof message === "string" ? `: ${message}` : "";
  return new Fenced(`${owned.key}: the work failed after the ownership was lost${detail}`, { cause });
}

/**
 * Whether work that ran under a lock failed because of an outage or the loss of the lock, so that a restart
 * can succeed. The work's own timeout or an unrelated stale fence does not count, since it would recur on a
 * healthy cluster.
 */
async function isCausedByOutage(error: QuorateError, client: SessionClient, owned: Held): Promise<boolean> {
  if (isWaitTimeout(error) || error instanceof FutureRevision)
    return client.lastError(owned.key) !== undefined;
  if (!(error instanceof OwnershipLost)) return true;
  // A fenced write can fail before the client learns that it lost the lock, so check whether its queue entry
  // still exists.
  return await client.txn({ compares: [compare.exists(owned.path)] }).then(
    ({ succeeded }) => !succeeded,
    () => true,
  );
}
