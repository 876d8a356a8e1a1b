import type { JsonObject } from "@bufbuild/protobuf";
import { eachLimited } from "#common/recipes/each-limited";
import { LeaseService, LeasesRequestSchema, TimeToLiveResponseSchema } from "#proto";
import { messageJson, type Reader } from "./console-client.ts";
import { messageIn, textIn } from "./json-request.ts";

/** Maximum leases per response, keys per lease, and keys per response. */
const LEASES_MAX = 100;
const LEASE_KEYS_MAX = 50;
const KEYS_MAX = 1_000;

/**
 * Looks up the client address of each session. Disconnected sessions map to "", and sessions whose address is
 * unknown are omitted.
 */
export type Clients = (sessionIds: bigint[]) => Promise<ReadonlyMap<bigint, string>>;

/**
 * Lists the leases and sessions after the ID `after`, each with its remaining time, the paths of its keys, and
 * its client's address. Users see only their own leases.
 */
export async function holdings(request: JsonObject, reader: Reader, clients: Clients): Promise<JsonObject> {
  const after = textIn(request.after, "after") || "0";
  const page = messageIn(LeasesRequestSchema, { after, limit: LEASES_MAX });
  const listed = await reader.call(LeaseService.method.leases, page);
  const addresses = await clients(listed.leases.map(({ leaseId }) => leaseId));
  const leases = await eachLimited(listed.leases, async ({ leaseId, user }) => {
    const wanted = { leaseId, keys: true, limit: BigInt(LEASE_KEYS_MAX) };
    return { leaseId, user, state: await reader.call(LeaseService.method.timeToLive, wanted) };
  });
  let keys = 0;
  // A lease with many keys pushes later leases to the next page.
  const fitting = leases.filter(({ state }, at) => {
    keys += state.paths.length;
    return at === 0 || keys <= KEYS_MAX;
  });
  const more = listed.more || fitting.length < leases.length;
  return {
    // Omit leases that have expired meanwhile.
    leases: fitting
      .filter(({ state }) => state.remainingMs !== -1n)
      .map(({ leaseId, user, state }) => ({
        ...messageJson(TimeToLiveResponseSchema, state),
        leaseId: String(leaseId),
        user,
        address: addresses.get(leaseId) ?? null,
        paths: state.paths,
      })),
    ...(more ? { after: String(fitting.at(-1)?.leaseId ?? "") } : {}),
  };
}
