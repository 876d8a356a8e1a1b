import { isInQueue, isSequentialEntry, queueStart } from "#common/recipes/lock-queues";
import { bounds } from "../../bounds.js";
import { Compacted, InvalidArgument } from "../../errors/quorate-error.js";
import type { Entry } from "../../kv/entry.js";
import type { ListOptions } from "../../kv/options.js";
import type { Listing } from "../../kv/outcome.js";
import { sequentialPath } from "../../kv/sequential-path.js";
import type { TxnOp } from "../../kv/txn.js";
import type { CallOptions } from "../../process/call-options.js";
import { retryTemporary } from "../../process/retry.js";
import { etcdContenders, oldestFirst } from "./etcd-contenders.js";
import type { QueueClient } from "./queue-client.js";

/**
 * The queue for a key consists of the sequential entries directly below it and the entries of etcd clients
 * (`etcd-contenders.ts`), ordered by create revision. Other keys below it, such as a nested lock, are not
 * part of it. The servers' fence checks use the same definition.
 *
 * The amount that a contender reads does not grow with the queue. Near the front, the response to its own put
 * shows its position. Further back, it usually needs one more round trip: it scans backwards from its entry
 * over `FRONT_NODES` revisions, and widens the window sixteenfold after each empty scan. That takes eight
 * round trips if the previous entry is a billion revisions older. A node takes about 80 bytes, so 2,500
 * waiters read about 6 MB in total.
 */

/** The client methods needed to read a queue. */
type QueueReader = Pick<QueueClient, "list">;

/** Identifies a contender's queue entry. The entry's create revision is the fencing token. */
export interface QueueEntry {
  readonly key: string;
  readonly path: string;
  readonly token: number;
}

/** The position of an entry in a key's queue. */
export interface QueuePlace {
  /** Whether the entry is in the queue at all. */
  readonly present: boolean;
  /** The path of the preceding entry, or undefined if this entry is first and therefore owns the key. */
  readonly predecessor: string | undefined;
  /** The revision at which the queue was read. */
  readonly revision: number;
}

/** The size of the first page, and of the first backward scan in revisions. Most queues are shorter. */
const FRONT_NODES = 16;

/**
 * The number of keys that a contender lists of the queue that it joins. It is small because every member
 * computes, hashes and stores the result.
 */
const ENTERING_NODES = 2;

/** The factor by which each backward scan widens. */
const LOOK_BACK_GROWTH = 16;

/** Whether `entry` is a native API client's entry in the queue for `key`. */
export function isQueued(key: string, entry: Entry | undefined): entry is Entry {
  return entry !== undefined && isSequentialEntry(key, entry);
}

/** Whether `entry` is a native or etcd client's entry in the queue for `key`. */
export function isContender(key: string, entry: Entry | undefined): entry is Entry {
  return entry !== undefined && isInQueue(key, entry);
}

/**
 * Whether the entry is an ordinary sequential key rather than a lock contender. Both are named alike, but a
 * contender's entry is created with a lease. An ordinary key would block the queue forever.
 */
export function isItem({ lease, version }: Entry): boolean {
  return lease === 0 && version === 1;
}

/** Throws if an entry of the queue for `key` is an ordinary sequential key. */
export function rejectItem(key: string, entry: Entry): void {
  if (!isItem(entry)) return;
  throw new InvalidArgument(
    `${key}: ${entry.path} is a sequential key; use a separate path for a lock or election`,
  );
}

/**
 * Builds a transaction operation that lists the front of a queue, for `placeInQueue`. Every node executes it
 * when applying the transaction. The list is recursive because a non-recursive list would count the children
 * of the keys after the queue, which may be very many.
 */
export function frontOfQueue(key: string, queue: "own" | "other"): TxnOp {
  return {
    kind: "list",
    path: key,
    options: {
      after: queueStart(key),
      limit: queue === "own" ? ENTERING_NODES : FRONT_NODES,
      keysOnly: true,
      recursive: true,
    },
  };
}

/**
 * Whether the front of the queue has a contender ahead of the given entry, and no ordinary sequential key.
 */
export function isBehindContender({ key, token }: QueueEntry, { nodes }: Listing): boolean {
  const ahead = nodes
    .map(({ entry }) => entry)
    .filter((entry) => entry !== undefined)
    .filter((entry) => entry.createRevision < token && isContender(key, entry));
  return ahead.length > 0 && !ahead.some(isItem);
}

/**
 * Finds an entry's position, or the position that a token from another queue would have. No entry can be
 * inserted ahead of it later, so one backward scan is as good as reading the whole queue.
 *
 * With `since`, a revision at or after the entry's, the read is serializable and only waits for that
 * revision. That is safe: an entry that is first at any revision since its creation is the owner, and a
 * missing entry never returns.
 *
 * `known` is the front of the queue, if it has been read already.
 */
export async function placeInQueue(
  client: QueueReader,
  entry: QueueEntry,
  signal: AbortSignal,
  since?: number,
  known?: Listing,
): Promise<QueuePlace> {
  const options = { ...readSince(since), signal };
  // List recursively, as in `frontOfQueue`, so that the server does not count children.
  const first = { ...options, limit: FRONT_NODES, recursive: true };
  const front = await scanQueue(client, entry, sequentialPath(entry.key, 0), first, known);
  if (front.complete) return front;
  for (let revisions = FRONT_NODES; ; revisions *= LOOK_BACK_GROWTH) {
    const from = Math.max(0, entry.token - revisions);
    const place = await scanQueue(client, entry, sequentialPath(entry.key, from), options);
    // All entries that were ahead of it may have been deleted since.
    if (place.predecessor !== undefined || from === 0) return place;
  }
}

/** The entries that directly precede an entry, oldest first. */
export interface EntriesAhead {
  readonly ahead: readonly string[];
  /** A revision at which all of them were in the queue. */
  readonly firstRevision: number;
  /** A revision by which every entry that the scan missed had left the queue. */
  readonly revision: number;
}

/**
 * Finds the `count` entries that directly precede an entry, or all of them if there are fewer. It scans
 * backwards like `placeInQueue`, but widens the window more slowly, because it needs several entries.
 */
export async function entriesAhead(
  client: QueueReader,
  entry: QueueEntry,
  count: number,
  options: ListOptions,
): Promise<EntriesAhead> {
  for (let revisions = count + 1; ; revisions *= Math.sqrt(LOOK_BACK_GROWTH)) {
    const from = Math.max(0, entry.token - revisions);
    const scan = await scanQueue(client, entry, sequentialPath(entry.key, from), options);
    if (scan.ahead.length >= count || from === 0) return { ...scan, ahead: scan.ahead.slice(-count) };
  }
}

/** Options for a read that is at least as new as `since`; linearizable if no revision is known. */
export function readSince(since: number | undefined): ListOptions {
  return since === undefined ? {} : { consistency: "serializable", minRevision: since };
}

/** Retries a paginated read if its revision is compacted or the cluster is unavailable. */
export async function retryPagedRead<T>(read: () => Promise<T>, signal: AbortSignal): Promise<T> {
  for (;;) {
    try {
      return await retryTemporary(read, signal);
    } catch (error) {
      if (!(error instanceof Compacted)) throw error;
    }
  }
}

interface ScanResult extends QueuePlace, EntriesAhead {
  /** Whether the scan reached the contender's own position. */
  readonly complete: boolean;
}

/**
 * Scans the queue from the path `after` to the given entry, reading at most `limit` keys if a limit is set.
 */
async function scanQueue(
  client: QueueReader,
  { key, path, token }: QueueEntry,
  after: string,
  options: ListOptions,
  known?: Listing,
): Promise<ScanResult> {
  const { limit } = options;
  const ahead: string[] = [];
  let firstRevision: number | undefined;
  // The last page also contains entries behind the given one, so the pages start small.
  for (let page = known, from = after, size = FRONT_NODES + 1; ; page = undefined, size *= 2) {
    page ??= await client.list(key, {
      ...options,
      keysOnly: true,
      limit: limit ?? Math.min(size, bounds.listPageNodes),
      after: from,
    });
    const { revision } = page;
    firstRevision ??= revision;
    const seen = { ahead, revision, firstRevision };
    const result = (complete: boolean, present = false): ScanResult => ({
      complete,
      present,
      predecessor: ahead.at(-1),
      ...seen,
    });
    for (const node of page.nodes) {
      if (node.path >= path) {
        const present = node.path === path && node.entry?.createRevision === token;
        return result(true, present);
      }
      if (!isQueued(key, node.entry)) continue;
      rejectItem(key, node.entry);
      ahead.push(node.path);
    }
    const last = page.nodes.at(-1);
    if (!page.more || last === undefined) return result(true);
    if (limit !== undefined) return result(false);
    from = last.path;
  }
}

/** Returns the current owner's entry using a linearizable read, or undefined if the key has no owner. */
export async function ownerOf(
  client: QueueReader,
  key: string,
  options: CallOptions,
): Promise<Entry | undefined> {
  const found: Entry[] = [];
  let asOf: number | undefined;
  for await (const { nodes, more, revision } of readQueuePages(client, key, { ...options, limit: 1 })) {
    asOf ??= revision;
    for (const { entry } of nodes) if (isContender(key, entry) && !isItem(entry)) found.push(entry);
    // Later sequential entries are younger, but the entry of an etcd client may be older.
    if (more && found.some((entry) => isQueued(key, entry))) {
      const { entries } = await etcdContenders(client, key, { ...options, revision: asOf });
      found.push(...entries.slice(0, 1));
      break;
    }
  }
  return found.sort(oldestFirst)[0];
}

/** Reads the queue with its values, at one revision. `limit` applies only to the first page. */
export async function* readQueuePages(
  client: QueueReader,
  key: string,
  options: ListOptions,
): AsyncGenerator<Listing, void, undefined> {
  let page = await client.list(key, { ...options, after: queueStart(key) });
  const revision = options.revision ?? page.revision;
  for (;;) {
    yield page;
    const after = page.nodes.at(-1)?.path;
    if (!page.more || after === undefined) return;
    page = await client.list(key, { ...options, limit: bounds.listPageNodes, after, revision });
  }
}
