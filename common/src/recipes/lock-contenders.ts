// Who holds and who waits for a lock, for the SDK's `who`, its timeouts and the command line.

import { parseObject } from "../json.ts";
import type { QueuedEntry, QueueKind } from "./lock-queues.ts";
import { holdersAmong, innerQueues, isInQueue, queueAt, queuePositionOf } from "./lock-queues.ts";
import { isClaim } from "./message-queues.ts";

/** Keys in each page of a queue. */
const PAGE_NODES = 1_000;

/** A key, as the SDK reads it. */
export interface ContenderEntry extends QueuedEntry {
  readonly lease: number;
  readonly version: number;
  readonly timeMs?: number | undefined;
  text(): string;
}

/** The options of a read that the rules for contenders set. */
export interface QueueRead {
  readonly consistency?: "linearizable" | "serializable" | undefined;
  readonly revision?: number | undefined;
  readonly minRevision?: number | undefined;
  readonly after?: string | undefined;
  readonly limit?: number | undefined;
  readonly keysOnly?: boolean | undefined;
}

/** A page of the SDK's `list`. */
interface Page<Entry> {
  readonly revision: number;
  readonly nodes: readonly { readonly path: string; readonly entry: Entry | undefined }[];
  readonly more: boolean;
}

/** The SDK's `list`. */
export type QueueLister<Entry> = { list(path: string, options: QueueRead): Promise<Page<Entry>> };

/** A holder or waiter of a lock, semaphore or election. */
export interface Contender<Entry = ContenderEntry> {
  readonly key: string;
  readonly state: "holds" | "waits";
  /** The name that the client supplied; "" for none. */
  readonly name: string;
  readonly token: number;
  /** For a client of the etcd API: its lease ID in hexadecimal, as etcdctl prints it. */
  readonly etcdLease?: string;
  readonly kind: QueueKind;
  readonly entry: Entry;
}

/** The holders and waiters of `key`, in queue order. */
export function contendersOf<Entry extends ContenderEntry>(
  key: string,
  entries: Iterable<Entry>,
): Contender<Entry>[] {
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
    key,
    state: holds[at] ? "holds" : "waits",
    name: entry.text(),
    token: entry.createRevision,
    ...(kind === "etcd" ? { etcdLease: BigInt(entry.exactLease ?? entry.lease).toString(16) } : {}),
    kind,
    entry,
  }));
}

/** The contenders of all locks that the entries belong to, ordered by key and then by queue position. */
export function allContenders<Entry extends ContenderEntry>(entries: readonly Entry[]): Contender<Entry>[] {
  const queues = new Map<string, Entry[]>();
  for (const entry of entries) {
    const key = lockOf(entry);
    if (key !== undefined) (queues.get(key) ?? queues.set(key, []).get(key))?.push(entry);
  }
  return [...queues]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, queue]) => contendersOf(key, queue))
    .filter((contenders) => !contenders.every(isRegistration))
    .flat();
}

/** The lock in whose queue an entry is. The claim on a message does not count as a lock. */
export function lockOf(entry: QueuedEntry): string | undefined {
  const key = queuePositionOf(entry)?.key;
  return key === undefined || isClaim(key) ? undefined : key;
}

/** etcd clients often name the instances of a service after their leases, just like the entries of a lock. */
function isRegistration({ kind, name }: Contender): boolean {
  if (kind !== "etcd") return false;
  const fields = parseObject(name);
  return "address" in fields || "Addr" in fields;
}

/** Reads a lock's contenders at one revision. It skips deeper keys, which may be application data. */
export async function readContenders<Entry extends ContenderEntry>(
  client: QueueLister<Entry>,
  key: string,
  options: QueueRead,
): Promise<{ readonly contenders: Contender<Entry>[]; readonly revision: number }> {
  const entries: Entry[] = [];
  let revision = 0;
  const read = async (queue: string, after?: string): Promise<void> => {
    const asOf = revision === 0 ? {} : { revision, ...minRevisionFor(options, revision) };
    const from = { ...options, ...asOf, limit: PAGE_NODES, after };
    const { nodes, more, ...page } = await client.list(queue, from);
    revision ||= page.revision;
    for (const { entry } of nodes) if (entry !== undefined) entries.push(entry);
    if (more && nodes.length > 0) await read(queue, nodes.at(-1)?.path);
  };
  await read(key);
  await Promise.all(innerQueues.map((queue) => read(`${key}/${queue}`)));
  return { contenders: contendersOf(key, entries), revision };
}

/**
 * A warning if the contenders of `key` may be those of an inner queue. The entries of a mutex named
 * `/jobs/read` look exactly like those of the readers of `/jobs`, so only the caller knows which they are.
 */
export function innerQueueWarning(key: string, contenders: readonly Contender[]): string | undefined {
  const outer = queueAt(key);
  if (outer.kind === "exclusive" || !contenders.some(({ kind }) => kind === "exclusive")) return undefined;
  const kind = outer.kind === "read" || outer.kind === "write" ? "read-write lock" : "semaphore";
  return `${key} is treated as a mutex or election; if it belongs to the ${kind} ${outer.key}, specify that key to get the right holders`;
}

/** A serializable read may be served by another node that has not reached this revision yet. */
export function minRevisionFor({ consistency }: QueueRead, revision: number): QueueRead {
  return consistency === "serializable" ? { minRevision: revision } : {};
}
