// The layout of the queues of locks, elections and semaphores, for everything that reads them. It imports
// nothing, so that the console's page can use it too.

/** What decides whether an entry is in a queue. */
export interface QueuedEntry {
  readonly path: string;
  readonly createRevision: number;
  readonly lease: number;
}

/**
 * How a contender queues. `exclusive`: for a mutex or election, by a sequential put. `etcd`: for the same, as
 * etcd clients do. `read`, `write`: for a read-write lock. `turn`, `held`: for a permit of a semaphore, and
 * with one.
 */
export type QueueKind = "exclusive" | "etcd" | "read" | "write" | "turn" | "held";

/** The lock, election or semaphore that an entry queues for. */
export interface QueuePosition {
  readonly key: string;
  readonly kind: QueueKind;
}

/** The queues that have a directory of their own below the key. */
export const innerQueues = ["read", "write", "turn", "held"] as const;

const sequential = /^(.+)\/(\d{16})$/s;

/** Whether an etcd client queues for `key` with this entry: `<key>/<lease id in hex>`, on that lease. */
export function isEtcdContender(key: string, { path, lease }: Omit<QueuedEntry, "createRevision">): boolean {
  return lease !== 0 && path === `${key}/${lease.toString(16)}`;
}

/**
 * The entries of etcd clients for `key` sort after this path, and before `etcdEnd`: a lease id in hexadecimal
 * has no leading zero.
 */
export function etcdStart(key: string): string {
  return `${key}/0~`;
}

/** See `etcdStart`. */
export function etcdEnd(key: string): string {
  return `${key}/g`;
}

/** What an entry queues for; undefined if it is ordinary data. */
export function queuePositionOf(entry: QueuedEntry): QueuePosition | undefined {
  const directory = entry.path.slice(0, Math.max(0, entry.path.lastIndexOf("/")));
  if (directory === "" || entry.lease === 0) return undefined;
  if (isEtcdContender(directory, entry)) return { key: directory, kind: "etcd" };
  if (Number(sequential.exec(entry.path)?.[2]) !== entry.createRevision) return undefined;
  const inner = innerQueues.find((name) => directory.endsWith(`/${name}`) && directory !== `/${name}`);
  if (inner === undefined) return { key: directory, kind: "exclusive" };
  return { key: directory.slice(0, -inner.length - 1), kind: inner };
}

/** For each kind of contender, the kinds that it waits for. */
const waitsFor: Readonly<Record<Exclude<QueueKind, "turn">, readonly QueueKind[]>> = {
  exclusive: ["exclusive", "etcd"],
  etcd: ["exclusive", "etcd", ...innerQueues],
  read: ["write", "etcd"],
  write: ["read", "write", "etcd"],
  held: [],
};

/** For the contenders for one key, oldest first: whether each one holds it. */
export function holdersAmong(kinds: readonly QueueKind[]): boolean[] {
  const ahead = new Set<QueueKind>();
  return kinds.map((kind) => {
    const holds = kind !== "turn" && !waitsFor[kind].some((other) => ahead.has(other));
    ahead.add(kind);
    return holds;
  });
}
