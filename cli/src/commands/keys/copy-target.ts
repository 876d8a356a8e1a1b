import type { CopyTarget } from "#common/backup/copy-plan";
import type { Entry, LeaseId, LeaseStatus, Quorate } from "#sdk";
import { hasCode } from "../../errors/has-code.ts";

/** Returns the cluster as `planKey` reads it. */
export function copyTarget(client: Quorate): CopyTarget<Entry> {
  return {
    get historyId() {
      return client.historyId;
    },
    get: (key) => client.get(key),
    has: (key) =>
      client.get(key, { keysOnly: true }).then(Boolean, (error: unknown) => {
        if (hasCode(error, "PERMISSION_DENIED") || hasCode(error, "INVALID_ARGUMENT")) return false;
        throw error;
      }),
    leaseStatus: (lease) => readableLease(client, lease),
  };
}

/** The status of a lease; undefined if it has ended, or belongs to another user. */
export async function readableLease(client: Quorate, lease: LeaseId): Promise<LeaseStatus | undefined> {
  try {
    return await client.leaseStatus(lease);
  } catch (error) {
    if (hasCode(error, "PERMISSION_DENIED")) return undefined;
    throw error;
  }
}
