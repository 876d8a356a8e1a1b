import type { Entry, Listing, ListOptions, Quorate } from "#sdk";
import type { Terminal } from "../../terminal.ts";
import { bytesOfName, nameOfBytes, wholeStore } from "./foreign-names.ts";

/**
 * The maximum number of keys and directories per request, small enough for their values to fit in one
 * message.
 */
const PAGE_NODES_MAX = 1_000;

/** The combined pages of a listing, all read at the same revision. */
export interface FullListing {
  /** The revision at which the listing was read. */
  readonly revision: number;
  /** The keys and directories, in path order. */
  readonly nodes: Listing["nodes"];
  /** Whether the listing was truncated at `nodesMax`. */
  readonly more: boolean;
}

/**
 * Reads all pages of a listing at one revision: the requested revision, or else that of the first page.
 *
 * Stops after `nodesMax` nodes.
 */
export async function listAll(
  client: Quorate,
  path: string,
  options: ListOptions,
  nodesMax = Number.POSITIVE_INFINITY,
): Promise<FullListing> {
  const first = await client.list(path, { ...options, limit: Math.min(PAGE_NODES_MAX, nodesMax) });
  const revision = options.revision ?? first.revision;
  // A serializable read may be served by another node that has not reached this revision yet.
  const asOf = options.consistency === "serializable" ? { revision, minRevision: revision } : { revision };
  const nodes = [...first.nodes];
  let page = first;
  for (
    let last = nodes.at(-1);
    page.more && last !== undefined && nodes.length < nodesMax;
    last = nodes.at(-1)
  ) {
    const limit = Math.min(PAGE_NODES_MAX, nodesMax - nodes.length);
    page = await client.list(path, { ...options, ...asOf, limit, after: last.path });
    if (page.nodes.length === 0) break;
    nodes.push(...page.nodes);
  }
  return { revision, nodes, more: page.more };
}

/** As {@link listAll}, but returns only the keys. */
export async function listEntries(...request: Parameters<typeof listAll>): Promise<Entry[]> {
  return (await listAll(...request)).nodes.flatMap(({ entry }) => entry ?? []);
}

/** Checks whether any keys exist under a path. Used only for hints, so returns false if the read fails. */
export async function hasKeysBelow(
  client: Quorate,
  path: string,
  options: ListOptions = {},
): Promise<boolean> {
  const below = await client.list(path, { ...options, keysOnly: true, limit: 1 }).catch(() => undefined);
  return (below?.nodes.length ?? 0) > 0;
}

/** Warns that the subtree of a key such as `etcd:/app/` differs from etcd's prefix range `/app/`. */
export function warnOfEtcdPrefix(name: string, terminal: Terminal): void {
  if (!name.startsWith(wholeStore) || !name.endsWith("/")) return;
  const parent = nameOfBytes(bytesOfName(name).subarray(0, -1));
  const meant = parent === wholeStore ? "/" : parent;
  terminal.error(
    `quorate: ${name} covers only that key and ${name}/…; for all keys with this prefix, use ${meant}`,
  );
}
