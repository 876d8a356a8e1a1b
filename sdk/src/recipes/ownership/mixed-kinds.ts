import { queuePositionOf } from "#common/recipes/lock-queues";
import { warn } from "../../process/warning.js";
import type { Entered } from "./enter-queue.js";
import type { QueueClient } from "./queue-client.js";

/** The keys that a session warns of. With a lock for each request, every key would be a new one. */
const WARNED_KEYS_MAX = 10;

const warnedKeys = new WeakMap<QueueClient, Set<string>>();

/**
 * Warns, once for each key, if a mutex's request found a read-write lock or semaphore on its key. Their
 * entries follow the mutex's own in its listing. Their requests do not list the mutex's queue.
 */
export function warnOfMixedKinds(client: QueueClient, { entry: { key, path }, front }: Entered): void {
  const last = front.nodes.at(-1)?.entry;
  const other = last === undefined || last.path === path ? undefined : queuePositionOf(last);
  if (other?.key !== key || other.kind === "exclusive" || other.kind === "etcd") return;
  const warned = warnedKeys.get(client) ?? new Set<string>();
  if (warned.has(key) || warned.size === WARNED_KEYS_MAX) return;
  warnedKeys.set(client, warned.add(key));
  const kind = other.kind === "read" || other.kind === "write" ? "a read-write lock" : "a semaphore";
  warn(
    "QUORATE_MIXED_LOCK_KINDS",
    `${key}: this key is also in use as ${kind}, which a mutex or election does not exclude; use one kind of lock for each key, such as writeLock with readLock`,
  );
}
