import type { Entry } from "./entry.ts";
import { type Key, sequentialKey } from "./key.ts";
import { OrderedKeys } from "./ordered-keys.ts";

/** The kinds whose queues are directories below the lock's key. A mutex's queue is that key itself. */
export const innerQueues: ReadonlyMap<string, string> = new Map([
  ["held", "a semaphore"],
  ["read", "a read-write lock"],
  ["turn", "a semaphore"],
  ["write", "a read-write lock"],
]);

const INNER_ENTRY = new RegExp(`/(?:${[...innerQueues.keys()].join("|")})/(\\d{16})$`);

/**
 * An index of the entries of semaphores and read-write locks, whose queues are directories below the lock's key.
 * Finding or counting them among all keys would need a scan, to leave out release requests and data. The index
 * is derived from the current entries and is not stored.
 */
export class InnerEntries {
  /** Each key with the length of its queue in front, so that a queue's range has no nested entries. */
  readonly #positions = new OrderedKeys();

  /** Updates the index for one change of a key. */
  changed(previous: Entry | undefined, entry: Entry | undefined): void {
    const [left, entered] = [innerKeyOf(previous), innerKeyOf(entry)];
    if (left === entered) return;
    if (left !== undefined) this.#positions.delete(positionOf(left));
    if (entered !== undefined) this.#positions.add(positionOf(entered));
  }

  /** Returns the key of the oldest entry of `queue`. */
  first(queue: Key): Key | undefined {
    const start = positionOf(sequentialKey(queue, 0));
    const found = this.#positions.ceiling(start);
    const isInQueue = found?.startsWith(start.slice(0, start.lastIndexOf("/") + 1));
    return isInQueue ? found?.slice(found.indexOf(":") + 1) : undefined;
  }

  /** Counts the entries of `queue` whose tokens are below `token`. */
  count(queue: Key, token: number): number {
    return this.#positions.count(
      positionOf(sequentialKey(queue, 0)),
      positionOf(sequentialKey(queue, token)),
    );
  }
}

/**
 * Whether a sequential key is ordinary data. Both kinds are named alike, but a contender's entry is created
 * with a lease.
 */
export function isItem({ lease, version }: Pick<Entry, "lease" | "version">): boolean {
  return lease === 0 && version === 1;
}

/** Returns the key of an entry in an inner queue, and undefined for any other. */
function innerKeyOf(entry: Entry | undefined): Key | undefined {
  if (entry === undefined || isItem(entry)) return undefined;
  return Number(INNER_ENTRY.exec(entry.key)?.[1]) === entry.createRevision ? entry.key : undefined;
}

function positionOf(key: Key): Key {
  return `${key.length}:${key}`;
}
