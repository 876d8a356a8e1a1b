import { FutureRevision, OwnershipLost, type QuorateError } from "../../errors/quorate-error.js";
import { isWaitTimeout } from "../../errors/wait-timeout.js";
import { compare } from "../../kv/compare.js";
import type { Held } from "./held.js";
import type { SessionClient } from "./queue-client.js";

/**
 * Whether a transient error of owned work comes from an outage or from the loss of its ownership, so that
 * another run can succeed. The work's own timeout, or a stale fence, would fail every run of a healthy
 * cluster.
 */
export async function isCausedByOutage(
  error: QuorateError,
  client: SessionClient,
  owned: Held,
): Promise<boolean> {
  if (isWaitTimeout(error) || error instanceof FutureRevision)
    return client.lastError(owned.key) !== undefined;
  if (!(error instanceof OwnershipLost)) return true;
  // The cluster may reject a write under this ownership before the client learns of the loss.
  return await client.txn({ compares: [compare.exists(owned.path)] }).then(
    ({ succeeded }) => !succeeded,
    () => true,
  );
}
