import { remainingField } from "@quorate/common/backup/exported-key";
import { type Entry, type Lease, numberOf, type Status, timeOf } from "../api/messages.js";
import { ApiError, call } from "../api/request.js";
import type { LeaseFields } from "./exported-key.js";

type LeaseStatus = Pick<Lease, "remainingMs" | "session">;

/** The status of a lease; undefined if it has ended, or belongs to another user. */
export async function readableLease(leaseId: string): Promise<LeaseStatus | undefined> {
  try {
    const lease = await call<LeaseStatus>("Lease/timeToLive", { leaseId });
    return numberOf(lease.remainingMs) < 0 ? undefined : lease;
  } catch (thrown) {
    if (thrown instanceof ApiError && thrown.code === "PERMISSION_DENIED") return undefined;
    throw thrown;
  }
}

/** What an export records about the lease of a key. `status` has the node's clock, as the key's time does. */
export async function leaseFieldsOf(entry: Entry, status: Status): Promise<LeaseFields> {
  const ttlMs = numberOf(entry.ttlMs);
  const history = status.historyId;
  if (entry.leaseId === undefined) return {};
  if (ttlMs === 0) return { history };
  const lease = await readableLease(entry.leaseId);
  if (lease !== undefined) return { history, remainingMs: numberOf(lease.remainingMs) };
  return { history, ...remainingField({ ttlMs, timeMs: timeOf(entry) }, numberOf(status.timeMs)) };
}
