import { leaseIdHex } from "../leases/lease-id.js";
import type { Entry } from "./entry.js";
import { type Key, sequentialKey } from "./key.js";
import { OrderedKeys } from "./ordered-keys.js";

/**
 * An index of the entries by which etcd clients queue for locks and elections: `<lock>/<lease id in hex>`,
 * attached to that lease. Their names sort among any other keys below the lock, so finding the oldest without
 * an index would take time that grows with the data. The index is derived from the current entries and is not
 * stored.
 */
export class EtcdContenders {
  /** The positions of the entries: see `positionOf`. */
  readonly #positions = new OrderedKeys();

  /** Updates the index for one change of a key. */
  changed(previous: Entry | undefined, entry: Entry | undefined): void {
    const [left, entered] = [positionOf(previous), positionOf(entry)];
    if (left === entered) return;
    if (left !== undefined) this.#positions.delete(left);
    if (entered !== undefined) this.#positions.add(entered);
  }

  /** The key of the oldest entry in the queue of `lock`; undefined if no etcd client is in it. */
  first(lock: Key): Key | undefined {
    const queue = queueOf(lock);
    const position = this.#positions.ceiling(`${queue}/`);
    if (!position?.startsWith(`${queue}/`)) return undefined;
    return lock + position.slice(position.lastIndexOf("/"));
  }
}

/** The lock that an etcd client queues for with this entry; undefined for any other entry. */
function etcdLockOf({ key, lease }: Pick<Entry, "key" | "lease">): Key | undefined {
  if (lease === 0) return undefined;
  const name = `/${leaseIdHex(lease)}`;
  return key.endsWith(name) ? key.slice(0, -name.length) : undefined;
}

/** The length keeps the positions of a lock apart from those of the locks below it. */
function queueOf(lock: Key): Key {
  return `${lock.length}:${lock}`;
}

/** A string that sorts by lock, then by create revision, and ends with the last segment of the key. */
function positionOf(entry: Entry | undefined): Key | undefined {
  if (entry === undefined) return undefined;
  const lock = etcdLockOf(entry);
  if (lock === undefined) return undefined;
  return sequentialKey(queueOf(lock), entry.createRevision) + entry.key.slice(lock.length);
}
