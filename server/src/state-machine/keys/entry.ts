import type { LeaseId } from "../leases/lease-id.ts";
import type { Key } from "./key.ts";
import type { Value } from "./value.ts";

/** One version of a key. Immutable: a change makes a new one. */
export interface Entry {
  readonly key: Key;
  readonly value: Value;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
  /** 0 for none. */
  readonly lease: LeaseId;
  /** Unix time of this version in milliseconds. Undefined for an imported one, and below feature level 16. */
  readonly timeMs?: number | undefined;
  /**
   * If `lease` ends with its keys: the milliseconds that this version had to live when it was written. That
   * lease is gone once the version is history.
   */
  readonly ttlMs?: number | undefined;
  /** The end of `ttlMs` in the cluster's elapsed time. Undefined below feature level 17. */
  readonly deadlineMs?: number | undefined;
  /** Name of the user who made this version. Undefined if none was recorded, and in keys-only reads. */
  readonly user?: string;
  /** The value was omitted because the result exceeded its size limit. Never set in the store. */
  readonly valueOmitted?: true;
  /**
   * The entry is in a lock queue although its lease has changed; see `queue-markers.ts`. Set only in the
   * results of reads outside the log.
   */
  readonly queued?: true;
}

/** The fields of an entry that a user with list permission but no read permission may see. */
export function listed(entry: Entry): Entry {
  const { key, createRevision, modRevision, version, lease, timeMs, ttlMs, deadlineMs } = entry;
  return { key, value: "", createRevision, modRevision, version, lease, timeMs, ttlMs, deadlineMs };
}

/**
 * Returns the entry with its `user` set, unless that is "". Using a separate object literal saves the field's
 * memory in the many versions without a user.
 */
export function attributed(entry: Entry, user: string): Entry {
  if (user === "") return entry;
  const { key, value, createRevision, modRevision, version, lease, timeMs, ttlMs, deadlineMs } = entry;
  return { key, value, createRevision, modRevision, version, lease, timeMs, ttlMs, deadlineMs, user };
}

/** One change of one key: a row of the history. */
export interface Change {
  /** The change's sequence number. It starts at 1 and increases by one for every key change in the store. */
  readonly seq: number;
  readonly revision: number;
  readonly key: Key;
  /** The entry as the change left it; undefined for a delete. */
  readonly entry: Entry | undefined;
  /** For a delete, the name of the user who deleted the key, if known. */
  readonly deletedBy?: string | undefined;
  /** For a delete, its Unix time in milliseconds, if known. */
  readonly deletedAtMs?: number | undefined;
  /**
   * The entry before the change; undefined when there was none, or when read back from disk. It may be a
   * `StoredEntry`.
   */
  readonly previous: Entry | undefined;
}

/** Returns the Unix time of a change in milliseconds, if it has one. */
export function timeOfChange({ entry, deletedAtMs }: Change): number | undefined {
  return entry === undefined ? deletedAtMs : entry.timeMs;
}

/** The metadata that the state machine keeps for a value that is not loaded into memory. */
export interface ValueSummary {
  readonly length: number;
  /** The digest of the entry, value included. */
  readonly a: number;
  readonly b: number;
}

/** A retained change. With a summary, its entry has an empty value in place of the real one. */
export interface ImageChange extends Change {
  readonly summary?: ValueSummary;
}

/** Reads versions that are no longer in memory. Declared here, implemented by the storage. */
export interface HistoryReader {
  /** Returns the change with this sequence number, or undefined if it was compacted. */
  change(seq: number): Change | undefined;
  /** Like `change`, but does not read a large value if the storage keeps those separately. */
  summarized?(seq: number): ImageChange | undefined;
  /**
   * Current values larger than this many bytes are not kept in memory, and are also read through this reader.
   * Default: no limit.
   */
  readonly inlineValueBytesMax?: number | undefined;
  /** Maximum bytes of persisted changes that also stay in memory. Default: `CHANGE_LOG_BYTES_MAX`. */
  readonly changeLogBytesMax?: number | undefined;
}
