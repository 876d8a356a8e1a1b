import type { Node } from "../../../node/node.js";
import type { WatchSpec } from "../../../node/watches/watch.js";
import { errorOf, outcomeOf, RequestError } from "../../../operations/errors.js";
import type { Operations } from "../../../operations/operations.js";
import type { Client } from "../../../operations/origin.js";
import { keyRange } from "../../../operations/ranges.js";
import {
  type Compare,
  type DeleteRange,
  type Entry,
  type Key,
  type Put,
  type RangeResult,
  subtreeEnd,
  subtreeStart,
  type TxnOperation,
  type TxnResult,
  type Value,
} from "../../../state-machine/index.js";
import { originOf } from "../limits.js";

/** What a queue needs. */
export interface OwnerQueueParts {
  readonly node: Pick<Node, "watches" | "whenWhole">;
  readonly operations: Operations;
}

/**
 * Reads and changes the queues of locks and elections. As in etcd, every key below the name is in the queue,
 * so the entries of Quorate's own clients are too. The oldest key owns the lock.
 */
export class OwnerQueue {
  readonly #parts: OwnerQueueParts;

  constructor(parts: OwnerQueueParts) {
    this.#parts = parts;
  }

  /** Resolves when a key that existed at `revision` has been deleted, or may have been. */
  async deleted(key: Key, revision: number, client: Client): Promise<void> {
    const deletes = { previous: false, puts: false, deletes: true, progress: false } as const;
    await this.#changed({ kind: "path", key, recursive: false, ...deletes }, revision + 1, client);
  }

  /** Resolves when any entry of a queue has changed since a revision. */
  async changed(name: Key, revision: number, client: Client): Promise<void> {
    const all = { previous: false, puts: true, deletes: true, progress: false } as const;
    const range = { key: subtreeStart(name), end: subtreeEnd(name) };
    await this.#changed({ kind: "range", ...range, ...all }, revision + 1, client);
  }

  /** The entries of a queue, the owner's first, and the revision at which they were read. */
  async read(
    name: Key,
    client: Client,
    keysOnly = false,
  ): Promise<{ readonly entries: readonly Entry[]; readonly revision: number }> {
    const start = subtreeStart(name);
    const range = { ...keyRange(start), end: subtreeEnd(name), limit: 0, keysOnly };
    const { entries, revision } = await outcomeOf<RangeResult>((done) =>
      this.#parts.operations.readWhole({ client }, range, done),
    );
    const sorted = entries
      .flatMap(({ entry }) => entry ?? [])
      .sort((left, right) => left.createRevision - right.createRevision);
    return { entries: sorted, revision };
  }

  /** Returns whether the compares held. */
  async transact(
    client: Client,
    compares: readonly Compare[],
    then: readonly TxnOperation[],
    otherwise: readonly TxnOperation[] = [],
  ): Promise<TxnResult> {
    const txn = { kind: "txn", compares, then, otherwise } as const;
    return await outcomeOf<TxnResult>((done) => this.#parts.operations.change(originOf(client), txn, done));
  }

  /**
   * Resolves at the first change from a revision on. Nothing of it is told: whoever waits reads again, and
   * needs the right to.
   */
  #changed(spec: WatchSpec, from: number, client: Client): Promise<void> {
    return new Promise<void>((resolve, reject) => {
      // Adding a watch during a large delete would make the node finish that at once.
      this.#parts.node.whenWhole((failure) => {
        if (failure === undefined) this.#watch(spec, from, client).then(resolve, reject);
        else reject(errorOf(failure));
      });
    });
  }

  #watch(spec: WatchSpec, from: number, client: Client): Promise<void> {
    const { watches } = this.#parts.node;
    return new Promise<void>((resolve, reject) => {
      const over = (): void => {
        clearInterval(looks);
        watches.remove(watch);
      };
      // Nobody tells when a client that waits for an answer is gone.
      const looks = setInterval(() => {
        if (!client.isGone) return;
        over();
        reject(cancelled());
      }, 1_000).unref();
      const watch = watches.add(spec, from, {
        blocked: false,
        events: () => {
          over();
          resolve();
        },
        progress: () => undefined,
        // Whoever waits looks again.
        end: (code, message) => {
          over();
          if (code === "COMPACTED") resolve();
          else reject(errorOf({ kind: "failure", code, message }));
        },
      });
    });
  }
}

/** A compare that holds while the key has been there since a revision; with 0, while there is none. */
export function createdAt(key: Key, revision: number): Compare {
  const target = { kind: "createRevision", number: revision } as const;
  return { key, end: undefined, subtree: false, relation: "equal", target };
}

export function putOf(key: Key, value: Value, lease: number): Put {
  const plain = { sequential: false, returnPrevious: false, ignoreValue: false, ignoreLease: false } as const;
  return { kind: "put", key, value, lease, ...plain };
}

export function deleteOf(key: Key): DeleteRange {
  return { kind: "delete", key, end: undefined, subtree: false, returnPrevious: false };
}

/** The error of a call whose client no longer waits for the response. */
export function cancelled(): RequestError {
  return new RequestError("CANCELLED", "the client cancelled the call");
}
