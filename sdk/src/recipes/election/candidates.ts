import { etcdEnd, etcdStart, isInQueue, isSequentialEntry, queueStart } from "#common/recipes/lock-queues";
import { bounds } from "../../bounds.ts";
import type { Entry } from "../../kv/entry.ts";
import type { CallOptions } from "../../process/call-options.ts";
import type { RecipeClient } from "../ownership/recipe-client.ts";

/** Whether an entry is in the queue of `key`. A sequential key that never had a lease is ordinary data. */
export function isCandidate(key: string, entry: Entry | undefined): entry is Entry {
  return entry !== undefined && isInQueue(key, entry) && (entry.lease !== 0 || entry.version > 1);
}

/**
 * Reads the candidates of an election at one revision, oldest first. With `leaderOnly`, it skips the SDK's
 * candidates after the first, which are younger. The names of etcd clients' entries are in no such order.
 */
export async function readCandidates(
  client: Pick<RecipeClient, "list">,
  key: string,
  options: CallOptions,
  leaderOnly = false,
): Promise<{ readonly candidates: Entry[]; readonly revision: number }> {
  const candidates: Entry[] = [];
  let page = await client.list(key, {
    ...options,
    after: queueStart(key),
    limit: leaderOnly ? 1 : bounds.listPageNodes,
  });
  const { revision } = page;
  for (;;) {
    for (const { entry } of page.nodes) if (isCandidate(key, entry)) candidates.push(entry);
    const last = page.nodes.at(-1)?.path;
    if (!page.more || last === undefined || last >= etcdEnd(key)) break;
    const skips =
      leaderOnly && last < etcdStart(key) && candidates.some((entry) => isSequentialEntry(key, entry));
    page = await client.list(key, {
      ...options,
      revision,
      after: skips ? etcdStart(key) : last,
      limit: bounds.listPageNodes,
    });
  }
  return { candidates: candidates.sort((a, b) => a.createRevision - b.createRevision), revision };
}
