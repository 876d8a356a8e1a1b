import type { Entry } from "./entry.js";
import { type Key, sequentialKey } from "./key.js";
import { OrderedKeys } from "./ordered-keys.js";

const PERMIT_ENTRY = /\/(?:held|turn)\/(\d{16})$/;

/**
 * An index of the holders and waiters of semaphores. Counting them among all keys would need a scan, to leave
 * out release requests and data. The index is derived from the current entries and is not stored.
 */
export class PermitEntries {
  /** Each key with the length of its queue in front, so that a queue's range has no nested entries. */
  readonly #positions = new OrderedKeys();

  /** Updates the index for one change of a key. */
  changed(previous: Entry | undefined, entry: Entry | undefined): void {
    const [left, entered] = [permitKeyOf(previous), permitKeyOf(entry)];
    if (left === entered) return;
    if (left !== undefined) this.#positions.delete(positionOf(left));
    if (entered !== undefined) this.#positions.add(positionOf(entered));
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

/** Returns the key of a semaphore's entry, and undefined for any other. */
function permitKeyOf(entry: Entry | undefined): Key | undefined {
  if (entry === undefined || isItem(entry)) return undefined;
  return Number(PERMIT_ENTRY.exec(entry.key)?.[1]) === entry.createRevision ? entry.key : undefined;
}

function positionOf(key: Key): Key {
  return `${key.length}:${key}`;
}
