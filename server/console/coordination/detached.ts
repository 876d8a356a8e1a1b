import { detachedRemainingMs } from "#common/recipes/lock-holders";
import { type Entry, type Lease, numberOf } from "../api/messages.ts";
import { call } from "../api/request.ts";

/** Reads a lease; undefined if it does not exist. */
export async function readLease(leaseId: string) {
  const lease = await call<Pick<Lease, "session" | "remainingMs" | "keyCount">>("Lease/timeToLive", {
    leaseId,
  });
  const remainingMs = numberOf(lease.remainingMs);
  if (remainingMs < 0) return undefined;
  return { session: lease.session === true, remainingMs, keyCount: numberOf(lease.keyCount) };
}

/** Returns the time that a detached lock has left, or undefined for any other holder. */
export function remainingMsOf({
  path,
  createRevision,
  version,
  leaseId = "0",
}: Entry): Promise<number | undefined> {
  const holder = {
    path,
    createRevision: numberOf(createRevision),
    version: numberOf(version),
    lease: numberOf(leaseId),
  };
  return detachedRemainingMs(holder, () => readLease(leaseId));
}
