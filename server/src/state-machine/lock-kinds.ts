import type { DeleteRange, Put } from "./command.ts";
import { firstEtcdContender, firstQueued } from "./fence.ts";
import { innerQueues, isItem } from "./keys/inner-entries.ts";
import { type Key, parentOf, shownKey, subtreeEnd } from "./keys/key.ts";
import type { Mvcc } from "./keys/mvcc.ts";
import { reject } from "./results/rejection.ts";
import type { ErrorResult } from "./results/result.ts";

// Invariant: a key has one kind of lock at a time. Each kind has its own queues, and its entries wait for no
// other kind's, so they would hold the key together. The rule applies to every sequential put with a lease,
// because a fence accepts any such key. The kind follows from the directory.

/** A queue that must be empty, the key of its lock, and the name of its kind. */
type Rival = readonly [queue: Key, key: Key, kind: string];

/** Whether a put creates a key that can be the entry of a lock. */
export function isLockEntry(write: Put | DeleteRange): boolean {
  return write.kind === "put" && write.sequential && (write.lease !== 0 || write.ttlMs !== undefined);
}

/** Rejects a new entry in `queue` while another kind of lock has one for the same key. */
export function checkOneKind(mvcc: Mvcc, queue: Key): ErrorResult | undefined {
  // One lookup shows that a mutex has no inner queue, of which `held` would come first.
  const hasInner = (mvcc.live.ceiling(`${queue}/held/`) ?? subtreeEnd(queue)) < subtreeEnd(queue);
  for (const [rival, key, kind] of [...(hasInner ? innerRivals(queue) : []), ...outerRivals(queue)]) {
    const first = rival === key ? mutexHolder(mvcc, key) : mvcc.innerEntries.first(rival);
    if (first !== undefined) return inUse(key, `${kind} (${shownKey(first)})`);
  }
  // An etcd client counts as a writer of a read-write lock, but does not wait for a semaphore's next holder.
  const etcd = kindOf(queue) === "a semaphore" ? firstEtcdContender(mvcc, parentOf(queue)) : undefined;
  return etcd && inUse(parentOf(queue), `a mutex or election of an etcd client (${shownKey(etcd.key)})`);
}

/** Rejects a transaction that would itself create the entries of two kinds. */
export function checkOneKindAmong(writes: readonly (Put | DeleteRange)[]): ErrorResult | undefined {
  const queues = new Set(writes.filter(isLockEntry).map(({ key }) => key));
  const rivals = queues.size < 2 ? [] : [...queues].flatMap(outerRivals);
  const [, key, kind] = rivals.find(([rival]) => queues.has(rival)) ?? [];
  return key === undefined ? undefined : inUse(key, `${kind} by this transaction`);
}

/** Unlike a read lock or a permit, a mutex is not held behind an ordinary sequential key. */
function mutexHolder(mvcc: Mvcc, key: Key): Key | undefined {
  const first = firstQueued(mvcc, key);
  return first === undefined || isItem(first) ? undefined : first.key;
}

function kindOf(queue: Key): string | undefined {
  const slash = queue.lastIndexOf("/");
  return slash > 0 ? innerQueues.get(queue.slice(slash + 1)) : undefined;
}

function innerRivals(key: Key, ownKind?: string): Rival[] {
  return [...innerQueues]
    .filter(([, kind]) => kind !== ownKind)
    .map(([name, kind]) => [`${key}/${name}`, key, kind]);
}

/** The rivals of an inner queue; none for any other. */
function outerRivals(queue: Key): Rival[] {
  const kind = kindOf(queue);
  if (kind === undefined) return [];
  const key = parentOf(queue);
  return [[key, key, "a mutex or election"], ...innerRivals(key, kind)];
}

function inUse(key: Key, user: string): ErrorResult {
  return reject(
    "INVALID_ARGUMENT",
    `${shownKey(key)}: this key is in use as ${user}, and a key has one kind of lock at a time; use the same kind in all clients, or another key`,
  );
}
