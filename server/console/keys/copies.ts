import type { CopyTarget, Lifetime, PresentKey } from "#common/backup/copy-plan";
import { type Entry, type Lease, numberOf } from "../api/messages.ts";
import { ApiError, call } from "../api/request.ts";
import { decoded } from "./exported-key.ts";

/** Stands for the history ID if a key is copied within its cluster. */
const THIS_CLUSTER = "this cluster";

/** The status of a lease; undefined if it has ended, or belongs to another user. */
export const leaseStatus: CopyTarget<PresentKey>["leaseStatus"] = async (lease) => {
  try {
    const status = await call<Pick<Lease, "remainingMs" | "session">>("Lease/timeToLive", {
      leaseId: String(lease),
    });
    return numberOf(status.remainingMs) < 0 ? undefined : { session: status.session === true };
  } catch (thrown) {
    if (thrown instanceof ApiError && thrown.code === "PERMISSION_DENIED") return undefined;
    throw thrown;
  }
};

/** Whether a key exists; false if the user may not know, or no key can have that path. */
export async function has(path: string): Promise<boolean> {
  try {
    return (await call<{ entry?: Entry }>("KV/get", { path, keysOnly: true })).entry !== undefined;
  } catch (thrown) {
    if (thrown instanceof ApiError && ["PERMISSION_DENIED", "INVALID_ARGUMENT"].includes(thrown.code))
      return false;
    throw thrown;
  }
}

/** Returns this cluster as the target of one key's copy, which replaces `present`. */
export function localTarget(present: Entry | undefined): CopyTarget<PresentKey> {
  return { historyId: THIS_CLUSTER, get: async () => present && decoded(present), has, leaseStatus };
}

/** The fields of a put that give a key this lifetime. */
export function putFields({ lease = 0, ttlMs }: Lifetime): {
  readonly leaseId: string;
  readonly ttlMs?: number | undefined;
} {
  return { leaseId: String(lease), ttlMs };
}
