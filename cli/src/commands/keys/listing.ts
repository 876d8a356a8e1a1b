import type { Listing, ListOptions, Quorate } from "@quorate/sdk";

/** Nodes fetched per request: enough to be quick, few enough for their values to fit into one message. */
const PAGE_NODES_MAX = 1_000;

/** A listing of all pages, as of one revision. */
export interface WholeListing {
  /** The revision that it shows. */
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
