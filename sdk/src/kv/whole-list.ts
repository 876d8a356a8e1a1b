import { minRevisionFor } from "#common/recipes/lock-contenders";
import { Compacted, TooLarge } from "../errors/quorate-error.ts";
import { timeLeft } from "../process/time-left.ts";
import type { ListOptions } from "./options.ts";
import type { ListedNode, Listing } from "./outcome.ts";

/** The most nodes that a list without a limit keeps in memory. */
const NODES_MAX = 100_000;
/** The most bytes of paths and values that it keeps in memory, approximately. */
const BYTES_MAX = 64 * 1024 * 1024;

/** Reads one page with each call. */
interface PageReader {
  list(path: string, options: ListOptions): Promise<Listing>;
}

/**
 * Implements `list` without a limit. Invariant: it returns every node as of one revision, or fails. A
 * compaction is not retried, since a list that was too slow for the history would be so again.
 */
export async function wholeList(reader: PageReader, path: string, options: ListOptions): Promise<Listing> {
  const left = timeLeft(options);
  const first = await reader.list(path, options);
  if (!first.more) return first;
  const revision = options.revision || first.revision;
  const asOf = { ...options, revision, ...minRevisionFor(options, revision) };
  const nodes: ListedNode[] = [];
  let bytes = 0;
  for (let page = first; ;) {
    for (const node of page.nodes) {
      nodes.push(node);
      bytes += node.path.length + (node.entry?.value.length ?? 0);
    }
    if (nodes.length > NODES_MAX) throw tooLarge(path, `${NODES_MAX} nodes`);
    if (bytes > BYTES_MAX) throw tooLarge(path, `${BYTES_MAX} bytes`);
    if (!page.more) return { revision: first.revision, nodes, more: false };
    try {
      page = await reader.list(path, { ...asOf, ...left(), after: nodes.at(-1)?.path });
    } catch (cause) {
      if (!(cause instanceof Compacted)) throw cause;
      const message = `list ${path}: revision ${revision} was compacted while it was being read: retry, or keep more history`;
      throw new Compacted(message, cause.revision, { cause });
    }
  }
}

function tooLarge(path: string, bound: string): TooLarge {
  return new TooLarge(
    `list ${path}: more than ${bound}: use \`walk\`, or read pages with \`limit\` and \`after\``,
  );
}
