import { readersOf, writersOf } from "#common/recipes/lock-queues";
import { Contender, type Contention } from "../ownership/contender.js";
import type { LockOptions } from "../ownership/options.js";
import type { QueueClient } from "../ownership/queue-client.js";
import type { QueueRules } from "../ownership/queue-rules.js";
import { Lock } from "./lock.js";

// Readers and writers have separate queues under the key. Entries are named by their create revision, which
// gives one FIFO order across both queues: a reader that arrives after a waiting writer waits for that
// writer. An etcd client that queues for the key itself counts as a writer.

/** Acquires a read lock, waiting until all earlier writers have left the queue. */
export async function acquireReadLock(client: QueueClient, key: string, options: LockOptions): Promise<Lock> {
  return new Lock(await contendReadWrite(client, key, true, options));
}

/** Acquires the write lock, waiting until all earlier readers and writers have left the queue. */
export async function acquireWriteLock(
  client: QueueClient,
  key: string,
  options: LockOptions,
): Promise<Lock> {
  return new Lock(await contendReadWrite(client, key, false, options));
}

/**
 * Contends as a reader if `shared`, and otherwise as a writer. One that must not wait joins the queue only if
 * it need not, because even a brief entry would make another such contender fail.
 */
export function contendReadWrite(
  client: QueueClient,
  key: string,
  shared: boolean,
  options: LockOptions,
  blocking = true,
  listeners?: Contention["listeners"],
): Promise<Contender> {
  const [own, other] = shared ? [readersOf(key), writersOf(key)] : [writersOf(key), readersOf(key)];
  const conflicting = shared ? [other] : [own, other];
  const vacant = blocking ? [] : conflicting;
  const rules: QueueRules = { shared, others: [other], lock: key, blocking };
  return Contender.acquire(client, own, options.value ?? "", options, {
    rules,
    kind: { key, own: ["read", "write"], rivals: [["exclusive"], ["held"], ["turn"]] },
    preconditions: { vacant },
    listeners,
  });
}
