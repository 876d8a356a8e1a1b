import { FutureRevision, OwnershipLost, type QuorateError } from "../../errors/quorate-error.js";
import { isWaitTimeout } from "../../errors/wait-timeout.js";
import { compare } from "../../kv/compare.js";
import type { Held } from "./held.js";
import type { SessionClient } from "./queue-client.js";

/**
 * Whether work that ran under a lock failed because of an outage or the loss of the lock, so that a restart
 * can succeed. The work's own timeout or an unrelated stale fence does not count, since it would recur on a
 * healthy cluster.
 */
export async function isCausedByOutage(
  error: QuorateError,
  client: SessionClient,
  owned: Held,
): Promise<boolean> {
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
