import { isRecoverable } from "../../errors/classification.js";
import { propertyOf } from "../../errors/property.js";
import { Fenced, FutureRevision, OwnershipLost, type QuorateError } from "../../errors/quorate-error.js";
import { errorsIn } from "../../errors/suppressed.js";
import { isWaitTimeout } from "../../errors/wait-timeout.js";
import { compare } from "../../kv/compare.js";
import { isCancellation, isCausedByAbort } from "./cancellation.js";
import { Held } from "./held.js";
import { HoldExceeded } from "./hold-limit.js";
import type { SessionClient } from "./queue-client.js";

/** A run of a long-running recipe's work that has thrown. */
interface Run {
  readonly client: SessionClient;
  readonly owned: Held;
  /** The signal that the work received. */
  readonly signal: AbortSignal;
  /** Whether the recipe's own signal is aborted. */
  readonly isStopped: boolean;
  /** Whether it was aborted because the ownership was assigned to another client. */
  readonly isMoved: boolean;
}

/** A failure that ends only its run. */
export interface FailedRun {
  readonly error: QuorateError;
  /** Whether an outage caused it, as opposed to the work's own code after a loss. */
  readonly isTransient: boolean;
}

/**
 * Decides what an error from the work means. Returns the failure to report, or undefined if the work only
 * obeyed its signal. Throws the error if it must end the recipe.
 *
 * Invariant: no error ends the recipe once the ownership is lost, since a library may turn an abort into
 * any error.
 */
export async function failureOf(error: unknown, run: Run): Promise<FailedRun | undefined> {
  const { client, owned, signal, isStopped, isMoved } = run;
  if (isLost(owned) || isMoved) return afterLoss(error, run);
  if (isStopped && isCancellation(error, signal)) return undefined;
  // Work that released the lock itself intended to stop, so it is not restarted.
  if (isStopped || owned.isReleased) throw error;
  const errors = errorsIn(error);
  const [first] = errors;
  if (errors.every(isRecoverable) && isRecoverable(first)) {
    if (await isCausedByOutage(first, client, owned)) return { error: first, isTransient: true };
    throw error;
  }
  // The work may have seen the loss before this client did, for example through a fenced write.
  if ((await Held.contenderOf(owned).finish()) === undefined) throw error;
  return afterLoss(error, run);
}

/** Whether the ownership ended without its owner releasing it. */
export function isLost({ signal, isReleased }: Held): boolean {
  return signal.aborted && !isReleased;
}

function afterLoss(cause: unknown, { owned, signal }: Run): FailedRun | undefined {
  if (cause instanceof HoldExceeded) return { error: cause, isTransient: false };
  if (isCausedByAbort(cause, signal)) return undefined;
  const message = typeof cause === "string" ? cause : propertyOf(cause, "message");
  const detail = typeof message === "string" ? `: ${message}` : "";
  const error = new Fenced(`${owned.key}: the work failed after the ownership was lost${detail}`, { cause });
  return { error, isTransient: false };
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
