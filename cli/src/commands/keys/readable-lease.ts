import type { LeaseId, LeaseStatus, Quorate } from "@quorate/sdk";
import { hasCode } from "../../errors/has-code.js";

/** The status of a lease; undefined if it has ended, or belongs to another user. */
export async function readableLease(client: Quorate, lease: LeaseId): Promise<LeaseStatus | undefined> {
  try {
    return await client.leaseStatus(lease);
  } catch (error) {
    if (hasCode(error, "PERMISSION_DENIED")) return undefined;
    throw error;
  }
}
