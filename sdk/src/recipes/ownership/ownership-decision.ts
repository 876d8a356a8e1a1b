import type { Entered } from "./enter-queue.js";
import { isBehindContender, type QueuePlace } from "./queue.js";
import type { QueueRules } from "./queue-rules.js";

// Decides whether a queued contender owns its key, from what it has read. These functions are pure; the loop
// in `ownership-wait.ts` does the reading and waiting.
//
// A contender passes a list of checks in order, and repeats each until no conflicting entry is ahead of it
// there. Entries are ordered by create revision, so none can be inserted ahead, and a passed check stays
// passed.

/** A set of entries in which a contender looks for a predecessor. */
interface EntrySet {
  /**
   * - `ownQueue` holds the contender's entry, so only it shows whether the entry still exists.
   * - `otherQueue` is a conflicting queue, such as that of the writers for a reader.
   * - `etcdClients` are the entries of etcd clients, whose names are not in queue order.
   */
  readonly kind: "ownQueue" | "otherQueue" | "etcdClients";
  readonly key: string;
}

/** An element of a contender's list of checks. */
export interface QueueCheck extends EntrySet {
  /** Undefined for the last check. */
  readonly next: QueueCheck | undefined;
}

/** What a contender does after a read. */
export type Decision =
  /** The contender has passed every check. It owns the key, provided that its session is alive. */
  | { readonly kind: "owned" }
  /** Its entry has been deleted, so it will never own the key. */
  | { readonly kind: "gone" }
  /** It waits for the deletion of `path`. Then it repeats the check, unless its own entry is gone. */
  | { readonly kind: "wait"; readonly path: string; readonly isOwnEntryGone: boolean }
  /** It has passed this check, and goes on to the next. */
  | { readonly kind: "passed"; readonly next: QueueCheck };

/** Whether the response to the put already shows that there is nobody to wait for. */
export function isUncontended({ entry, front, others, isBehindEtcd }: Entered, rules: QueueRules): boolean {
  if (isBehindEtcd || others.some(({ nodes, more }) => more || nodes.length > 0)) return false;
  return front.nodes[0]?.path === entry.path || (rules.shared && isBehindContender(entry, front));
}

/** Whether the contender waits in a single queue, so that the server can notify it of the grant. */
export function awaitsGrant({ entry, front }: Entered, { shared, others, blocking }: QueueRules): boolean {
  return blocking && !shared && others.length === 0 && isBehindContender(entry, front);
}

/** Returns a contender's first check. The last is always its own queue, to prove that its entry exists. */
export function planChecks({ entry, isBehindEtcd }: Entered, { others, lock }: QueueRules): QueueCheck {
  const ownQueue: EntrySet = { kind: "ownQueue", key: entry.key };
  const earlier: EntrySet[] = others.map((key) => ({ kind: "otherQueue", key }));
  // etcd clients queue for the contender's key or, if that is part of a read-write lock, for the `lock`'s.
  // Each check of them follows one of the own queue, which fails a contender whose entry has gone meanwhile,
  // and lets only the first exclusive contender watch their entries.
  if (isBehindEtcd) {
    if (lock !== undefined) earlier.push(ownQueue, { kind: "etcdClients", key: lock });
    earlier.push(ownQueue, { kind: "etcdClients", key: entry.key });
  }
  let first: QueueCheck = { ...ownQueue, next: undefined };
  for (const entries of earlier.reverse()) first = { ...entries, next: first };
  return first;
}

/** Decides what a contender does after it has read its `place` among the entries of `check`. */
export function decide({ shared }: QueueRules, { kind, next }: QueueCheck, place: QueuePlace): Decision {
  const isOwnQueue = kind === "ownQueue";
  const isOwnEntryGone = isOwnQueue && !place.present;
  // Shared owners do not conflict with the earlier entries of their own queue.
  const blocker = isOwnQueue && shared ? undefined : place.predecessor;
  // A blocker takes precedence over a missing entry: a non-blocking contender reports the key as taken, and
  // the watch on a blocking one's own entry ends its wait.
  if (blocker !== undefined) return { kind: "wait", path: blocker, isOwnEntryGone };
  if (isOwnEntryGone) return { kind: "gone" };
  return next === undefined ? { kind: "owned" } : { kind: "passed", next };
}
