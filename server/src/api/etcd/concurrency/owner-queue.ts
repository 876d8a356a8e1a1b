import { isInQueue, isSequentialEntry } from "#common/recipes/lock-queues";
import { outcomeOf } from "../../../operations/errors.ts";
import type { LeaseState } from "../../../operations/leases/lease-state.ts";
import type { Operations } from "../../../operations/operations.ts";
import type { Client } from "../../../operations/origin.ts";
import { keyRange } from "../../../operations/ranges.ts";
import {
  type Compare,
  type DeleteRange,
  type Entry,
  type Key,
  type LeaseId,
  type Put,
  type RangeResult,
  subtreeEnd,
  subtreeStart,
  type TxnOperation,
  type TxnResult,
  type Value,
} from "../../../state-machine/index.ts";
import { originOf } from "../limits.ts";

/**
 * Reads and changes the queues of locks and elections. As in etcd and clientv3, a caller waits for every
 * older key below the lock's name. Those keys include all earlier queue entries, so a granted call's fencing
 * token is valid.
 */
export class OwnerQueue {
  readonly #operations: Operations;

  constructor(operations: Operations) {
    this.#operations = operations;
  }

  /** Resolves when a key that existed at `revision` has been deleted, or may have been. */
  async deleted(key: Key, revision: number, client: Client): Promise<void> {
    const deletes = { previous: false, puts: false, deletes: true, progress: false } as const;
    await this.#operations.nextChange(
      { kind: "path", key, recursive: false, ...deletes },
      revision + 1,
      client,
    );
  }

  /** Resolves when any entry of a queue has changed since a revision. */
  async changed(name: Key, revision: number, client: Client): Promise<void> {
    const all = { previous: false, puts: true, deletes: true, progress: false } as const;
    const range = { key: subtreeStart(name), end: subtreeEnd(name) };
    await this.#operations.nextChange({ kind: "range", ...range, ...all }, revision + 1, client);
  }

  /** Returns a queue's entries, starting with the owner, and the revision at which they were read. */
  async read(
    name: Key,
    client: Client,
    keysOnly = false,
  ): Promise<{ readonly entries: readonly Entry[]; readonly revision: number }> {
    const start = subtreeStart(name);
    const range = { ...keyRange(start), end: subtreeEnd(name), limit: 0, keysOnly };
    const { entries, revision } = await outcomeOf<RangeResult>((done) =>
      this.#operations.readUnpaged({ client }, range, done),
    );
    // The entries are not the response, and the call may wait for a long time.
    client.memory?.release();
    const sorted = entries
      .flatMap(({ entry }) => entry ?? [])
      .sort((left, right) => left.createRevision - right.createRevision);
    return { entries: sorted, revision };
  }

  /** Returns the entry of the election's leader, if any, and the revision at which it was read. */
  async leader(
    name: Key,
    client: Client,
  ): Promise<{ readonly leader: Entry | undefined; readonly revision: number }> {
    const { entries, revision } = await this.read(name, client);
    const first = entries.find((entry) => isInQueue(name, { ...entry, path: entry.key }));
    // If the first queue entry belongs to a native client, it is the leader. An etcd client also waits for
    // older keys under the prefix that are not queue entries.
    const isNative = first !== undefined && isSequentialEntry(name, { ...first, path: first.key });
    return { leader: isNative ? first : entries[0], revision };
  }

  /** Whether a lease exists. */
  async hasLease(lease: LeaseId, client: Client): Promise<boolean> {
    const state = await outcomeOf<LeaseState>((done) =>
      this.#operations.timeToLive({ client }, { kind: "timeToLive", lease, keys: undefined }, done),
    );
    return state.lease !== undefined;
  }

  /** Runs a transaction and returns whether its comparisons succeeded. */
  async transact(
    client: Client,
    compares: readonly Compare[],
    then: readonly TxnOperation[],
    otherwise: readonly TxnOperation[] = [],
  ): Promise<TxnResult> {
    const txn = { kind: "txn", compares, then, otherwise } as const;
    return await outcomeOf<TxnResult>((done) => this.#operations.change(originOf(client), txn, done));
  }
}

/** A compare that succeeds if the key was created at `revision`; for 0, if the key does not exist. */
export function createdAt(key: Key, revision: number): Compare {
  const target = { kind: "createRevision", number: revision } as const;
  return { key, end: undefined, subtree: false, relation: "equal", target };
}

export function putOf(key: Key, value: Value, lease: LeaseId): Put {
  const plain = { sequential: false, returnPrevious: false, ignoreValue: false, ignoreLease: false } as const;
  return { kind: "put", key, value, lease, ...plain };
}

export function deleteOf(key: Key): DeleteRange {
  return { kind: "delete", key, end: undefined, subtree: false, returnPrevious: false };
}
