// The key layout of the queues of locks, elections and semaphores.

/** The fields that determine whether an entry is in a lock queue. */
export interface QueuedEntry {
  readonly path: string;
  readonly createRevision: number;
  /** The lease ID, or 0 if the entry has no lease. A decimal string if it does not fit in a number. */
  readonly lease: number | string;
  /** In SDK entries, the lease ID as decimal text if a number cannot hold it. */
  readonly exactLease?: string;
  /** Set by the server on the entry of an etcd client that has changed its lease. */
  readonly queued?: true;
}

/**
 * The kind of a lock queue entry.
 * - `exclusive`: a mutex or election entry created by a sequential put.
 * - `etcd`: a mutex or election entry created by an etcd client.
 * - `read`, `write`: an entry of a read-write lock.
 * - `turn`, `held`: a semaphore entry that waits for a permit, or holds one.
 */
export type QueueKind = "exclusive" | "etcd" | "read" | "write" | "turn" | "held";

/** Identifies the lock, election or semaphore that a queue entry belongs to. */
export interface QueuePosition {
  readonly key: string;
  readonly kind: QueueKind;
}

/** The queues that are stored in subdirectories of the lock's key. */
export const innerQueues = ["read", "write", "turn", "held"] as const;

/** The queues of a read-write lock. */
export const readersOf = (key: string): string => `${key}/read`;
export const writersOf = (key: string): string => `${key}/write`;
/** The queues of a semaphore: the clients that wait for a permit, and those that hold one. */
export const waitersOf = (key: string): string => `${key}/turn`;
export const holdersOf = (key: string): string => `${key}/held`;

/**
 * Returns the path of a release request. It is a child of the holder's entry, so that both are deleted
 * together.
 */
export function releaseRequestPath(entryPath: string): string {
  return `${entryPath}/release`;
}

/**
 * Returns the path of the lock entry targeted by a release request, or undefined if `path` is not a release
 * request.
 */
export function releaseRequestTarget(path: string): string | undefined {
  return /^(.+\/\d{16})\/release$/s.exec(path)?.[1];
}

/** Parses a path created by a sequential put. Returns undefined for any other path. */
export function parseSequentialPath(
  path: string,
): { readonly directory: string; readonly revision: number } | undefined {
  const [, directory, revision] = /^(.+)\/(\d{16})$/s.exec(path) ?? [];
  return directory === undefined ? undefined : { directory, revision: Number(revision) };
}

/** Determines which lock a queue directory belongs to, and which kind of contender it holds. */
export function queueAt(directory: string): QueuePosition {
  const inner = innerQueues.find((name) => directory.endsWith(`/${name}`) && directory !== `/${name}`);
  if (inner === undefined) return { key: directory, kind: "exclusive" };
  return { key: directory.slice(0, -inner.length - 1), kind: inner };
}

/**
 * Whether this is an etcd client's entry in the lock queue of `key`. A key named `<key>/<lease id in hex>`
 * counts from the time it is written with that lease until it is deleted.
 */
export function isEtcdContender(key: string, entry: Omit<QueuedEntry, "createRevision">): boolean {
  if (entry.queued) return entry.path.slice(0, entry.path.lastIndexOf("/")) === key;
  const lease = BigInt(entry.exactLease ?? entry.lease);
  return lease !== 0n && entry.path === `${key}/${lease.toString(16)}`;
}

/** Whether a leased key has the name of a queue entry: a sequence number, or an etcd client's lease ID. */
export function hasEntryName(path: string): boolean {
  return /\/[0-9a-f]{1,16}$/.test(path);
}

/**
 * Whether a sequential put for `key` created this entry. If the entry was written manually or recreated, its
 * create revision differs from the revision in its name.
 */
export function isSequentialEntry(key: string, { path, createRevision }: QueuedEntry): boolean {
  const parsed = parseSequentialPath(path);
  return parsed?.directory === key && parsed.revision === createRevision;
}

/**
 * Whether a native or etcd entry is in the lock queue of `key`. The oldest entry has the valid fencing token.
 */
export function isInQueue(key: string, entry: QueuedEntry): boolean {
  return isSequentialEntry(key, entry) || isEtcdContender(key, entry);
}

/**
 * Returns a path that sorts before every queue entry of `key`, including those with negative lease IDs, which
 * come first.
 */
export function queueStart(key: string): string {
  return `${key}/-`;
}

/**
 * Returns the lower bound for entries with positive lease IDs; `etcdEnd` returns the upper bound. Relies on
 * hexadecimal lease IDs having no leading zero.
 */
export function etcdStart(key: string): string {
  return `${key}/0~`;
}

/** See `etcdStart`. */
export function etcdEnd(key: string): string {
  return `${key}/g`;
}

/** The lock and queue that an entry belongs to; undefined if it is ordinary data. */
export function queuePositionOf(entry: QueuedEntry): QueuePosition | undefined {
  const directory = entry.path.slice(0, Math.max(0, entry.path.lastIndexOf("/")));
  if (directory === "") return undefined;
  if (isEtcdContender(directory, entry)) return { key: directory, kind: "etcd" };
  // A sequential key without a lease is ordinary data, not a lock entry.
  return Number(entry.lease) !== 0 && isSequentialEntry(directory, entry) ? queueAt(directory) : undefined;
}

/** Maps each kind of contender to the kinds that block it. */
const waitsFor: Readonly<Record<Exclude<QueueKind, "turn">, readonly QueueKind[]>> = {
  exclusive: ["exclusive", "etcd"],
  etcd: ["exclusive", "etcd", ...innerQueues],
  read: ["write", "etcd"],
  write: ["read", "write", "etcd"],
  held: [],
};

/** Given the kinds of a lock's queue entries, oldest first, returns whether each entry holds the lock. */
export function holdersAmong(kinds: readonly QueueKind[]): boolean[] {
  const ahead = new Set<QueueKind>();
  return kinds.map((kind) => {
    const holds = kind !== "turn" && !waitsFor[kind].some((other) => ahead.has(other));
    ahead.add(kind);
    return holds;
  });
}
