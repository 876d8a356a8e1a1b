import { holdersAmong, innerQueues, isInQueue, queuePositionOf } from "@quorate/common/recipes/lock-queues";
import { isClaim } from "@quorate/common/recipes/message-queues";
import type { Entry, ListOptions, Quorate } from "@quorate/sdk";
import { listAll } from "../keys/listing.js";

/** Maximum concurrent reads, so that one command does not starve other clients. */
const READS_AT_ONCE = 16;

/** A holder or waiter of a lock, semaphore or election. */
export interface Contender {
  readonly state: "holds" | "waits";
  /** The name that the client supplied; "" for none. */
  readonly name: string;
  readonly token: number;
  /** For a client of the etcd API: its lease ID in hexadecimal, as etcdctl prints it. */
  readonly etcdLease?: string;
  readonly entry: Entry;
}

/** The holders and waiters of `key`, in queue order. */
export function contendersOf(key: string, entries: Iterable<Entry>): Contender[] {
  const found = [...entries].flatMap((entry) => {
    const position = queuePositionOf(entry);
    if (position?.key === key) return [{ entry, kind: position.kind }];
    // Also accept the entries of a plain lock that is named like a read-write or semaphore queue
    // (`/jobs/write`), and entries detached from their lease. An entry that never had a lease is ordinary
    // sequential data.
    return isInQueue(key, entry) && (entry.lease !== 0 || entry.version > 1)
      ? [{ entry, kind: "exclusive" as const }]
      : [];
  });
  found.sort((a, b) => a.entry.createRevision - b.entry.createRevision);
  const holds = holdersAmong(found.map(({ kind }) => kind));
  return found.map(({ entry, kind }, at) => ({
    state: holds[at] ? "holds" : "waits",
    name: entry.text(),
    token: entry.createRevision,
    ...(kind === "etcd" ? { etcdLease: BigInt(entry.exactLease ?? entry.lease).toString(16) } : {}),
    entry,
  }));
}

/** The queue entries of locks, by key. */
export interface LockQueues {
  readonly queues: ReadonlyMap<string, readonly Entry[]>;
  /** A revision that is at least as new as the entries. */
  readonly revision: number;
}

/** Reads a lock's queue entries, skipping other keys under the lock, which may be application data. */
export async function queueOf(client: Quorate, key: string, options: ListOptions): Promise<LockQueues> {
  const directories = [key, ...innerQueues.map((queue) => `${key}/${queue}`)];
  const listings = await Promise.all(directories.map((queue) => listAll(client, queue, options)));
  const entries = listings.flatMap(({ nodes }) => nodes.flatMap(({ entry }) => entry ?? []));
  return { queues: new Map([[key, entries]]), revision: Math.max(...listings.map((each) => each.revision)) };
}

/**
 * Finds all locks below a path by scanning key names. It then reads the values of each run of adjacent queue
 * entries with one request, and so never reads the values of other keys.
 */
export async function queuesBelow(client: Quorate, root: string, options: ListOptions): Promise<LockQueues> {
  const runs: { readonly after: string | undefined; count: number }[] = [];
  const walk = client.walk(root, { ...options, keysOnly: true });
  let [after, isInRun]: [string | undefined, boolean] = [undefined, false];
  for await (const entry of walk) {
    if (entry.path === root) continue;
    const isQueued = lockOf(entry) !== undefined;
    if (isQueued && !isInRun) runs.push({ after, count: 0 });
    const run = runs.at(-1);
    if (isQueued && run !== undefined) run.count += 1;
    [after, isInRun] = [entry.path, isQueued];
  }
  const { revision = 0 } = walk;
  const asOf = { ...options, revision, recursive: true, ...minRevisionFor(options, revision) };
  const listings = await eachLimited(runs, (run) =>
    listAll(client, root, { ...asOf, after: run.after }, run.count),
  );
  const queues = new Map<string, Entry[]>();
  for (const entry of listings.flatMap(({ nodes }) => nodes.flatMap((node) => node.entry ?? []))) {
    const key = lockOf(entry);
    if (key === undefined) continue;
    const queue = queues.get(key) ?? [];
    queues.set(key, queue);
    queue.push(entry);
  }
  return { queues: new Map([...queues].sort(([a], [b]) => (a < b ? -1 : 1))), revision };
}

/** A serializable read may be served by another node that has not reached this revision yet. */
export function minRevisionFor({ consistency }: ListOptions, revision: number): ListOptions {
  return consistency === "serializable" ? { minRevision: revision } : {};
}

function lockOf(entry: Entry): string | undefined {
  const key = queuePositionOf(entry)?.key;
  return key === undefined || isClaim(key) ? undefined : key;
}

/** Applies `read` to all items with limited concurrency. Returns the results in input order. */
export async function eachLimited<Item, Result>(
  items: readonly Item[],
  read: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  for (let from = 0; from < items.length; from += READS_AT_ONCE) {
    results.push(...(await Promise.all(items.slice(from, from + READS_AT_ONCE).map(read))));
  }
  return results;
}
