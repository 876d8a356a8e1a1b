import { etcdEnd, etcdStart, isEtcdContender, queueStart } from "#common/recipes/lock-queues";
import { bounds } from "../../bounds.js";
import type { Entry } from "../../kv/entry.js";
import type { ListOptions } from "../../kv/options.js";
import type { QueueClient } from "./queue-client.js";

/** The etcd clients in the queue for a key. */
export interface EtcdContenders {
  /** Their entries, oldest first. */
  readonly entries: readonly Entry[];
  /** Revision at which they were read. */
  readonly revision: number;
}

/** Reads the entries of the etcd clients that hold or wait for `key`. */
export async function etcdContenders(
  client: Pick<QueueClient, "list">,
  key: string,
  options: ListOptions,
): Promise<EtcdContenders> {
  const entries: Entry[] = [];
  let { revision } = options;
  for (let after = queueStart(key); ;) {
    const asOf = revision === undefined ? {} : { revision };
    const page = await client.list(key, { ...options, ...asOf, limit: bounds.listPageNodes, after });
    revision ??= page.revision;
    for (const { entry } of page.nodes) {
      if (entry !== undefined && isEtcdContender(key, entry)) entries.push(entry);
    }
    const last = page.nodes.at(-1)?.path;
    if (!page.more || last === undefined || last >= etcdEnd(key)) {
      return { entries: entries.sort(oldestFirst), revision };
    }
    const isAmongSequential = last >= `${key}/.` && last < etcdStart(key);
    after = isAmongSequential ? etcdStart(key) : last;
  }
}

/** Sorts queue entries by create revision. */
export function oldestFirst(left: Entry, right: Entry): number {
  return left.createRevision - right.createRevision;
}
