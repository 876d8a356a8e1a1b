import type { ClientInfo, Quorate } from "@quorate/sdk";
import { hasCode } from "../errors/has-code.js";

/** Up to this many sessions are looked up one by one. For more, listing all sessions is cheaper. */
const LOOKUPS_MAX = 50;

/**
 * Returns the client process information of each session, by ID. Omits sessions that the user may not see or
 * that reported none.
 */
export async function clientsOf(
  client: Quorate,
  sessions: Iterable<number>,
): Promise<ReadonlyMap<number, ClientInfo>> {
  const ids = new Set([...sessions].filter((id) => id > 0 && Number.isSafeInteger(id)));
  const found = new Map<number, ClientInfo>();
  if (ids.size > LOOKUPS_MAX) {
    for await (const { id, client: info } of client.leases()) if (info && ids.has(id)) found.set(id, info);
    return found;
  }
  await Promise.all(
    [...ids].map(async (id) => {
      try {
        const info = (await client.leaseStatus(id))?.client;
        if (info !== undefined) found.set(id, info);
      } catch (error) {
        if (!hasCode(error, "PERMISSION_DENIED")) throw error;
      }
    }),
  );
  return found;
}
