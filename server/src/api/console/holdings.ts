import type { JsonObject } from "@bufbuild/protobuf";
import { type Ask, each, objectsIn, textIn } from "./ask.js";
import { findDirectories } from "./directories.js";
import { heldEntries } from "./held-entries.js";

/** Leases of one answer, and keys of one lease and of all of them in it. */
const LEASES_MAX = 100;
const LEASE_KEYS_MAX = 50;
const KEYS_MAX = 1_000;
interface HeldLease extends JsonObject {
  readonly paths: string[];
}

/** The addresses of clients, by session, for this many leases after an id. */
export type Clients = (after: string, limit: number) => Promise<ReadonlyMap<string, string>>;

/**
 * The leases after the one with the id `after`, sessions among them, each with its remaining time and the
 * paths of its keys. `entries` are keys with their values: with `of: "locks"` all in the queues of the locks
 * that these leases are in, with `of: "services"` those of the leases that are in no queue. With neither
 * there are none, but the address of each session's client.
 *
 * Users see no leases but their own. With `path` the entries are those below it, whoever has their leases,
 * and there are no leases.
 */
export async function holdings(request: JsonObject, ask: Ask, clients: Clients): Promise<JsonObject> {
  const after = textIn(request.after, "after") || "0";
  const of = textIn(request.of, "of");
  const path = textIn(request.path, "path");
  if (path !== "") return { leases: [], entries: await heldEntries(of, await leasedBelow(path, ask), ask) };
  const answer = await ask("Lease/leases", { after, limit: LEASES_MAX });
  const addresses = of === "" ? await clients(after, LEASES_MAX) : undefined;
  const leases = await each(
    objectsIn(answer.leases),
    async ({ leaseId = "0", user = "" }): Promise<HeldLease> => {
      const about = await ask("Lease/timeToLive", { leaseId, keys: true, limit: LEASE_KEYS_MAX });
      const address = addresses?.get(textIn(leaseId)) ?? "";
      return { ...about, leaseId, user, address, paths: textsIn(about.paths) };
    },
  );
  let keys = 0;
  // One that has many keys leaves others to the next answer.
  const fitting = leases.filter(({ paths }, at) => {
    keys += paths.length;
    return at === 0 || keys <= KEYS_MAX;
  });
  const more = answer.more === true || fitting.length < leases.length;
  const paths = fitting.flatMap((lease) => lease.paths);
  return {
    // One that ended meanwhile has no time left.
    leases: fitting.filter(({ remainingMs }) => remainingMs !== "-1"),
    entries: await heldEntries(of, paths, ask),
    ...(more ? { after: textIn(fitting.at(-1)?.leaseId) } : {}),
  };
}

/** The paths of leased keys below `path`, as far as some hundred directories go. */
async function leasedBelow(path: string, ask: Ask): Promise<string[]> {
  const paths: string[] = [];
  await findDirectories(path, ask, async (_, children) => {
    paths.push(...children.flatMap((child) => (child.isLeased ? [child.path] : [])));
    return undefined;
  });
  return paths.slice(0, KEYS_MAX);
}

function textsIn(list: JsonObject[string] | undefined): string[] {
  return Array.isArray(list) ? list.map((each) => textIn(each)) : [];
}
