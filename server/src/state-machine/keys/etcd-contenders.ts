import { keyOfCluster } from "../auth/auth-records.ts";
import { leaseIdHex } from "../leases/lease-id.ts";
import type { Entry } from "./entry.ts";
import { type Key, sequentialKey } from "./key.ts";
import { OrderedKeys } from "./ordered-keys.ts";

const markers = keyOfCluster("queued/");
/** Matches a key whose last segment can be a lease ID. */
const LEASE_NAME = /\/-?[1-9a-f][0-9a-f]{0,15}$/;

/**
 * An index of etcd clients' entries in lock and election queues. A key `<lock>/<lease id in hex>` joins the
 * queue when it is written with that lease. If its lease changes later, an internal marker key keeps it in
 * the queue (`queue-markers.ts`).
 *
 * These keys sort among all other keys below the lock, so finding the oldest without an index would need a
 * scan. The index is derived from the current entries and is not stored.
 */
export class EtcdContenders {
  /** The positions of the entries: see `positionOf`. */
  readonly #positions = new OrderedKeys();
  readonly #marked = new OrderedKeys();
  /**
   * False if no retained revision has a queue marker (`queue-markers.ts`), so that most stores can skip the
   * lookup.
   */
  mayHaveMarkers = false;

  /** Updates the index for one change of a key. */
  changed(previous: Entry | undefined, entry: Entry | undefined): void {
    const key = (entry ?? previous)?.key;
    if (key?.startsWith(markers)) {
      this.mayHaveMarkers = true;
      if (entry === undefined) this.#marked.delete(key.slice(markers.length));
      else this.#marked.add(key.slice(markers.length));
      return;
    }
    const left = previous && isNamedAfterLease(previous) ? positionOf(previous) : undefined;
    const entered = entry && isNamedAfterLease(entry) ? positionOf(entry) : undefined;
    if (left === entered) return;
    if (left !== undefined) this.#positions.delete(left);
    if (entered !== undefined) this.#positions.add(entered);
  }

  /**
   * Returns the key of the oldest etcd client entry in the queue of `lock`, or undefined if there is none.
   */
  first(lock: Key): Key | undefined {
    if (this.#positions.size === 0 && this.#marked.size === 0) return undefined;
    const start = `${queueOf(lock)}/`;
    const [position] = [this.#positions.ceiling(start), this.#marked.ceiling(start)]
      .filter((each) => each?.startsWith(start))
      .sort();
    return position && lock + position.slice(position.lastIndexOf("/"));
  }
}

/** Whether the last segment of a key is the id of its lease, as etcd clients write it. */
export function isNamedAfterLease({ key, lease }: Pick<Entry, "key" | "lease">): boolean {
  if (lease === 0 || !LEASE_NAME.test(key)) return false;
  const name = key.slice(key.lastIndexOf("/") + 1);
  // Formatting a large number is slow.
  return typeof lease === "number" ? Number.parseInt(name, 16) === lease : name === leaseIdHex(lease);
}

/** Returns the key of an entry's marker, or undefined if the entry's name cannot be a lease ID. */
export function markerOf(entry: Pick<Entry, "key" | "createRevision">): Key | undefined {
  return LEASE_NAME.test(entry.key) ? markers + positionOf(entry) : undefined;
}

/**
 * The index prefix of a lock's queue. It includes the key's length, so that nested locks do not share the
 * prefix.
 */
function queueOf(lock: Key): Key {
  return `${lock.length}:${lock}`;
}

/**
 * Returns a sort key that orders entries by lock, then by create revision, and ends with the key's last
 * segment.
 */
function positionOf({ key, createRevision }: Pick<Entry, "key" | "createRevision">): Key {
  const slash = key.lastIndexOf("/");
  return sequentialKey(queueOf(key.slice(0, slash)), createRevision) + key.slice(slash);
}
