// The `key` of a read lock, write lock or permit is an inner queue, which alone does not say who holds.

import { unless } from "./contender-details.js";
import { type ContenderEntry, type QueueLister, type QueueRead, readContenders } from "./lock-contenders.js";
import { type QueueKind, queueAt } from "./lock-queues.js";

/**
 * Reads the contenders of `key` or, if it is an inner queue, of the lock that it belongs to. The entries of a
 * mutex named `/jobs/read` look like those of readers, so a read-write lock must have both of its queues.
 */
export async function readNamedLock<Entry extends ContenderEntry>(
  client: QueueLister<Entry>,
  key: string,
  options: QueueRead,
): ReturnType<typeof readContenders<Entry>> {
  const named = await readContenders(client, key, options);
  const { key: outerKey, kind } = queueAt(key);
  const mayBeInner = kind === "read" || kind === "write" || kind === "held";
  if (!mayBeInner || !named.contenders.some((each) => each.kind === "exclusive")) return named;
  const outer = await readContenders(client, outerKey, options).catch(unless("PERMISSION_DENIED"));
  if (outer === undefined) return named;
  const has = (queue: QueueKind): boolean => outer.contenders.some((each) => each.kind === queue);
  return kind === "held" || (has("read") && has("write")) ? outer : named;
}
