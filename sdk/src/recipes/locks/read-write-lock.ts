import { readersOf, writersOf } from "#common/recipes/lock-queues";
import { Contender } from "../ownership/contender.js";
import type { LockOptions } from "../ownership/options.js";
import type { QueueClient } from "../ownership/queue-client.js";
import type { Turn } from "../ownership/turn.js";
import { Lock } from "./lock.js";

// Readers and writers have separate queues under the key. Entries are named by their create revision, which
// gives one FIFO order across both queues: a reader that arrives after a waiting writer waits for that
// writer. An etcd client that queues for the key itself counts as a writer.

/** Acquires a read lock, waiting until all earlier writers have left the queue. */
export async function acquireReadLock(client: QueueClient, key: string, options: LockOptions): Promise<Lock> {
  const turn: Turn = { shared: true, others: [writersOf(key)], lock: key };
  return new Lock(await Contender.acquire(client, readersOf(key), options.value ?? "", options, turn));
}

/** Acquires the write lock, waiting until all earlier readers and writers have left the queue. */
export async function acquireWriteLock(
  client: QueueClient,
  key: string,
  options: LockOptions,
): Promise<Lock> {
  const turn: Turn = { shared: false, others: [readersOf(key)], lock: key };
  return new Lock(await Contender.acquire(client, writersOf(key), options.value ?? "", options, turn));
}
