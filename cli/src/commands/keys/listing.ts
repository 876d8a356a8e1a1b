import type { Listing, ListOptions, Quorate } from "@quorate/sdk";
import type { Terminal } from "../../terminal.js";
import { bytesOfName, nameOfBytes, wholeStore } from "./foreign-names.js";

/** The maximum number of nodes per request, small enough for their values to fit in one message. */
const PAGE_NODES_MAX = 1_000;

/** A listing of all pages, as of one revision. */
export interface WholeListing {
  /** The revision at which the listing was read. */
  readonly revision: number;
  /** The nodes, in path order. */
  readonly nodes: Listing["nodes"];
  /** Whether `nodesMax` truncated it. */
  readonly more: boolean;
}

/**
 * Lists page by page, every page as of one revision: the one asked for, or that of the first page.
 *
 * Stops after `nodesMax` nodes.
 */
export async function listAll(
  client: Quorate,
  path: string,
  options: ListOptions,
  nodesMax = Number.POSITIVE_INFINITY,
): Promise<WholeListing> {
  const first = await client.list(path, { ...options, limit: Math.min(PAGE_NODES_MAX, nodesMax) });
  const revision = options.revision ?? first.revision;
  // A serializable read may go to another node, which may still have to reach this revision.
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

/** Whether a path has keys below it, for a hint. False if that cannot be read. */
export async function hasKeysBelow(client: Quorate, path: string): Promise<boolean> {
  const below = await client.list(path, { keysOnly: true, limit: 1 }).catch(() => undefined);
  return (below?.nodes.length ?? 0) > 0;
}

/** Warns that the subtree of a key such as `etcd:/app/` is not what etcd calls the prefix `/app/`. */
export function warnOfEtcdPrefix(name: string, terminal: Terminal): void {
  if (!name.startsWith(wholeStore) || !name.endsWith("/")) return;
  const parent = nameOfBytes(bytesOfName(name).subarray(0, -1));
  const meant = parent === wholeStore ? "/" : parent;
  terminal.error(
    `quorate: ${name} covers only that key and ${name}/…; for all keys with this prefix, use ${meant}`,
  );
}
