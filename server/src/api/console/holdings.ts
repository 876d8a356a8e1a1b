import type { JsonObject } from "@bufbuild/protobuf";
import { eachLimited } from "@quorate/common/recipes/each-limited";
import { LeaseService, LeasesRequestSchema, TimeToLiveResponseSchema } from "@quorate/proto";
import { entryJson, messageJson, type Reader } from "./console-client.js";
import { findDirectories } from "./directories.js";
import { heldEntries } from "./held-entries.js";
import { messageIn, textIn } from "./json-request.js";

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
 * Lists the leases and sessions after the ID `after`, each with its remaining time and the paths of its keys.
 * With `of: "locks"`, `entries` has the queues of all locks that these leases hold or wait for. Without it,
 * each session has its client's address.
 *
 * Users see only their own leases. With `path`, the response has the locks below that path, whatever their
 * leases, and no leases. `isAll` is false if there may be other locks.
 */
export async function holdings(request: JsonObject, reader: Reader, clients: Clients): Promise<JsonObject> {
  const after = textIn(request.after, "after") || "0";
  const of = textIn(request.of, "of");
  const path = textIn(request.path, "path");
  const entriesAt = async (paths: readonly string[]) => (await heldEntries(of, paths, reader)).map(entryJson);
  if (path !== "") {
    const { paths, isAll } = await leasedBelow(path, reader);
    return { leases: [], entries: await entriesAt(paths), isAll };
  }
  const page = messageIn(LeasesRequestSchema, { after, limit: LEASES_MAX });
  const listed = await reader.call(LeaseService.method.leases, page);
  const addresses = of === "" ? await clients(listed.leases.map(({ leaseId }) => leaseId)) : undefined;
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
  const paths = fitting.flatMap((lease) => lease.state.paths);
  return {
    // Omit leases that have expired meanwhile.
    leases: fitting
      .filter(({ state }) => state.remainingMs !== -1n)
      .map(({ leaseId, user, state }) => ({
        ...messageJson(TimeToLiveResponseSchema, state),
        leaseId: String(leaseId),
        user,
        address: addresses?.get(leaseId) ?? null,
        paths: state.paths,
      })),
    entries: await entriesAt(paths),
    isAll: after === "0" && !more && !fitting.some(({ state }) => state.more),
    ...(more ? { after: String(fitting.at(-1)?.leaseId ?? "") } : {}),
  };
}

/** Lists the leased keys below `path`, searching at most a few hundred directories. */
async function leasedBelow(path: string, reader: Reader): Promise<{ paths: string[]; isAll: boolean }> {
  const paths: string[] = [];
  const { isAll } = await findDirectories(path, reader, async (_, children) => {
    paths.push(...children.flatMap((child) => (child.isLeased ? [child.path] : [])));
    return undefined;
  });
  return { paths: paths.slice(0, KEYS_MAX), isAll: isAll === true && paths.length <= KEYS_MAX };
}
