import type { LockMode, Put } from "./command.ts";
import { type First, firstEtcdContender, searchQueue } from "./fence.ts";
import { isItem } from "./keys/inner-entries.ts";
import { type Key, parentOf, sequentialKey, shownKey } from "./keys/key.ts";
import type { Mvcc } from "./keys/mvcc.ts";
import { reject } from "./results/rejection.ts";
import type { ErrorResult, PutResult } from "./results/result.ts";

// Decides whether an entry holds its lock, for the response to its put and for a later notification. It finds
// the first entry of each queue as a fence does.
//
// Invariant: entries are ordered by create revision, so none can get ahead of an older one. An entry that holds
// its lock at one revision holds it until it is deleted, and so a node that lags behind the leader may say so.
//
// A semaphore's waiter "holds" once the holders and the waiters ahead of it number fewer than its permits. Its
// client then replaces the entry with one in `held`. The holders never exceed the permits: when the last of
// them was counted, each of the others was a holder or a waiter ahead of it.

/** The place of an entry. It is `obstructed` behind ordinary keys, which nobody will release. */
export type Standing = "holds" | "waits" | "obstructed" | "gone";

/** Returns the place of the entry in `queue` that has the create revision `token`. */
export function standingOf(mvcc: Mvcc, queue: Key, mode: LockMode, token: number): Standing {
  const isQueued = mvcc.get(sequentialKey(queue, token))?.createRevision === token;
  return isQueued ? standingAt(mvcc, queue, mode, token) : "gone";
}

/**
 * Applies the put of a contender with `write`, unless nothing is to be written. A semaphore's entry goes to `held`
 * at once if a permit is free.
 */
export function placeEntry(
  mvcc: Mvcc,
  put: Put,
  lock: NonNullable<Put["lock"]>,
  write: (put: Put) => PutResult | ErrorResult,
): PutResult | ErrorResult {
  const standing = standingAt(mvcc, put.key, lock, mvcc.writeRevision);
  if (standing === "obstructed") return obstruction(put.key);
  const holdsLock = standing === "holds";
  if (!holdsLock && lock.onlyIfFree) {
    return { kind: "put", revision: mvcc.revision, key: "", previous: undefined, holdsLock };
  }
  const result = write(
    holdsLock && lock.kind === "semaphore" ? { ...put, key: holdersBeside(put.key) } : put,
  );
  return result.kind === "put" ? { ...result, holdsLock } : result;
}

/** The error for an entry that is, or would be, `obstructed`. */
export function obstruction(queue: Key): ErrorResult {
  return reject(
    "INVALID_ARGUMENT",
    `${shownKey(queue)}: an ordinary sequential key is ahead in the queue; use a separate path for a lock or election`,
  );
}

/** Returns the key that the application locks. */
export function lockKeyOf(queue: Key, { kind }: LockMode): Key {
  return kind === "mutex" ? queue : parentOf(queue);
}

/** Returns the directory of a semaphore's holders, given that of its waiters. */
export function holdersBeside(waiters: Key): Key {
  return `${parentOf(waiters)}/held`;
}

/** With a `token` above the current revision, this is the place that a new entry would get. */
function standingAt(mvcc: Mvcc, queue: Key, mode: LockMode, token: number): Standing {
  const key = lockKeyOf(queue, mode);
  switch (mode.kind) {
    case "mutex":
      return behind(firstsIn(mvcc, queue), token);
    case "write":
      return behind(
        [...firstsIn(mvcc, queue), ...firstsIn(mvcc, `${key}/read`), firstEtcdContender(mvcc, key)],
        token,
      );
    case "read":
      return behind([...firstsIn(mvcc, `${key}/write`), firstEtcdContender(mvcc, key)], token);
    case "semaphore": {
      const holders = mvcc.innerEntries.count(holdersBeside(queue), mvcc.revision + 1);
      return holders + mvcc.innerEntries.count(queue, token) < mode.permits ? "holds" : "waits";
    }
  }
}

/** Returns the oldest entry of each API in a queue. */
function firstsIn(mvcc: Mvcc, queue: Key): First[] {
  return [searchQueue(mvcc, queue), firstEtcdContender(mvcc, queue)];
}

/** `firsts` has the first entries of the queues that conflict with the entry. */
function behind(firsts: readonly First[], token: number): Standing {
  const ahead = firsts
    .filter((first) => first !== undefined)
    .filter((first) => first === "crowded" || first.createRevision < token);
  if (ahead.length === 0) return "holds";
  // An etcd client's entry stays in the queue without its lease, but has then been rewritten.
  return ahead.some((first) => first === "crowded" || isItem(first)) ? "obstructed" : "waits";
}
