import { readersOf, writersOf } from "#common/recipes/lock-queues";
import { Contender } from "../ownership/contender.js";
import type { LockOptions } from "../ownership/options.js";
import type { QueueClient } from "../ownership/queue-client.js";
import type { Turn } from "../ownership/turn.js";
import { Lock } from "./lock.js";

// Readers and writers each have a queue below the key. Entries are named by the revision that created them,
// so both queues share one order, and nobody overtakes: a reader that comes after a waiting writer waits for
// it. An etcd client that queues for the key itself counts as a writer.

/** Waits for a read lock: until every writer that came before is gone. */
export async function acquireReadLock(client: QueueClient, key: string, options: LockOptions): Promise<Lock> {
  const turn: Turn = { shared: true, others: [writersOf(key)], lock: key };
  return new Lock(await Contender.acquire(client, readersOf(key), options.value ?? "", options, turn));
}

/** Waits for the write lock: until everybody who came before is gone. */
export async function acquireWriteLock(
  client: QueueClient,
  key: string,
  options: LockOptions,
): Promise<Lock> {
  const turn: Turn = { shared: false, others: [readersOf(key)], lock: key };
  return new Lock(await Contender.acquire(client, writersOf(key), options.value ?? "", options, turn));
}
