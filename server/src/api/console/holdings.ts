import type { JsonObject } from "@bufbuild/protobuf";
import {
  LeaseService,
  type LeasesRequest,
  LeasesRequestSchema,
  TimeToLiveResponseSchema,
} from "@quorate/proto";
import { entryJson, messageJson, type Reader } from "./console-client.js";
import { findDirectories } from "./directories.js";
import { heldEntries } from "./held-entries.js";
import { messageIn, textIn } from "./json-request.js";
import { each } from "./pacing.js";

/** Leases of one answer, and keys of one lease and of all of them in it. */
const LEASES_MAX = 100;
const LEASE_KEYS_MAX = 50;
const KEYS_MAX = 1_000;

/** The addresses of clients, by session, for one page of leases. */
export type Clients = (page: LeasesRequest) => Promise<ReadonlyMap<bigint, string>>;

/**
 * The leases after the one with the id `after`, sessions among them, each with its remaining time and the
 * paths of its keys. `entries` are keys with their values: with `of: "locks"` all in the queues of the locks
 * that these leases are in, with `of: "services"` those of the leases that are in no queue. With neither
 * there are none, but the address of each session's client.
 *
 * Users see no leases but their own. With `path` the entries are those below it, whoever has their leases,
 * and there are no leases.
 */
export async function holdings(request: JsonObject, reader: Reader, clients: Clients): Promise<JsonObject> {
  const after = textIn(request.after, "after") || "0";
  const of = textIn(request.of, "of");
  const path = textIn(request.path, "path");
  const entriesAt = async (paths: readonly string[]) => (await heldEntries(of, paths, reader)).map(entryJson);
  if (path !== "") return { leases: [], entries: await entriesAt(await leasedBelow(path, reader)) };
  const page = messageIn(LeasesRequestSchema, { after, limit: LEASES_MAX });
  const listed = await reader.call(LeaseService.method.leases, page);
  const addresses = of === "" ? await clients(page) : undefined;
  const leases = await each(listed.leases, async ({ leaseId, user }) => {
    const wanted = { leaseId, keys: true, limit: BigInt(LEASE_KEYS_MAX) };
    return { leaseId, user, state: await reader.call(LeaseService.method.timeToLive, wanted) };
  });
  let keys = 0;
  // One that has many keys leaves others to the next answer.
  const fitting = leases.filter(({ state }, at) => {
    keys += state.paths.length;
    return at === 0 || keys <= KEYS_MAX;
  });
  const more = listed.more || fitting.length < leases.length;
  const paths = fitting.flatMap((lease) => lease.state.paths);
  return {
    // One that ended meanwhile has no time left.
    leases: fitting
      .filter(({ state }) => state.remainingMs !== -1n)
      .map(({ leaseId, user, state }) => ({
        ...messageJson(TimeToLiveResponseSchema, state),
        leaseId: String(leaseId),
        user,
        address: addresses?.get(leaseId) ?? "",
        paths: state.paths,
      })),
    entries: await entriesAt(paths),
    ...(more ? { after: String(fitting.at(-1)?.leaseId ?? "") } : {}),
  };
}

/** The paths of leased keys below `path`, as far as some hundred directories go. */
async function leasedBelow(path: string, reader: Reader): Promise<string[]> {
  const paths: string[] = [];
  await findDirectories(path, reader, async (_, children) => {
    paths.push(...children.flatMap((child) => (child.isLeased ? [child.path] : [])));
    return undefined;
  });
  return paths.slice(0, KEYS_MAX);
}
