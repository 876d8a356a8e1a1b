import { detachedRemainingMs } from "#common/recipes/lock-holders";
import {
  holdersOf,
  isEtcdContender,
  readersOf,
  releaseRequestPath,
  writersOf,
} from "#common/recipes/lock-queues";
import { bounds } from "../../bounds.js";
import { compare } from "../../kv/compare.js";
import type { Entry } from "../../kv/entry.js";
import { op } from "../../kv/op.js";
import type { Leases } from "../../lease/leases.js";
import type { CallOptions } from "../../process/call-options.js";
import { etcdContenders } from "../ownership/etcd-contenders.js";
import type { ReleaseRequestOptions } from "../ownership/options.js";
import { isQueued, ownerOf, readQueuePages } from "../ownership/queue.js";
import type { QueueClient } from "../ownership/queue-client.js";

type ReleaseRequestClient = Pick<QueueClient, "list" | "txn"> & Pick<Leases, "leaseStatus">;

/**
 * Asks all owners of a key to release it; see `Quorate.requestRelease`. Invariant: the request reaches only
 * those owners, never their successors.
 */
export async function requestRelease(
  client: ReleaseRequestClient,
  key: string,
  { note = "", ...mutation }: ReleaseRequestOptions,
): Promise<boolean> {
  const { fence: _, ...options } = mutation;
  const owners: Entry[] = [];
  for (const owner of await ownersOf(client, key, options)) {
    const remainingMs = await detachedRemainingMs(owner, () => client.leaseStatus(owner.lease, options));
    if (remainingMs === undefined) owners.push(owner);
  }
  // Skip etcd clients: they neither read nor delete the request key, and later waiters would block on it.
  const listening = owners.filter((owner) => !isEtcdContender(key, owner));
  await Promise.all(
    listening.map(({ path, createRevision, lease }) => {
      // Skip the request if the owner's entry no longer exists.
      const compares = [compare.createRevision(path).equals(createRevision)];
      const then = [op.put(releaseRequestPath(path), note, { lease })];
      return client.txn({ compares, then }, mutation);
    }),
  );
  return owners.length > 0;
}

/** Returns the queue entries of all current owners of a mutex, leadership, read-write lock or semaphore. */
async function ownersOf(client: ReleaseRequestClient, key: string, options: CallOptions): Promise<Entry[]> {
  const [owner, etcd, firstWriter, readers, holders] = await Promise.all([
    ownerOf(client, key, options),
    etcdContenders(client, key, { ...options, keysOnly: true }),
    ownerOf(client, writersOf(key), options),
    queueOf(client, readersOf(key), options),
    queueOf(client, holdersOf(key), options),
  ]);
  const etcdSince = etcd.entries[0]?.createRevision ?? Infinity;
  const writer =
    firstWriter !== undefined && firstWriter.createRevision < etcdSince ? firstWriter : undefined;
  const reading = readers.filter((reader) => reader.createRevision < (writer?.createRevision ?? etcdSince));
  const writing = reading.length === 0 ? writer : undefined;
  return [owner, writing, ...reading, ...holders].filter((entry) => entry !== undefined);
}

async function queueOf(client: ReleaseRequestClient, key: string, options: CallOptions): Promise<Entry[]> {
  const queue: Entry[] = [];
  for await (const { nodes } of readQueuePages(client, key, { ...options, limit: bounds.listPageNodes })) {
    queue.push(...nodes.map(({ entry }) => entry).filter((entry) => isQueued(key, entry)));
  }
  return queue;
}
