import { isAuthKey } from "../auth/auth-records.ts";
import type { LeaseId } from "../leases/lease-id.ts";
import { attributed, type Entry } from "./entry.ts";
import type { Key } from "./key.ts";
import type { Value } from "./value.ts";

/** Reads the value written by a change. */
export interface ValueSource {
  value(seq: number): Value;
}

/**
 * A version whose value is in the storage, and is read on each use of `value`. Code that needs only the size
 * uses `valueLength`.
 *
 * Invariant: it is valid only until its version is compacted, so reads and results contain `loaded` entries.
 * It leaves the state machine only as `Change.previous`.
 */
export class StoredEntry implements Entry {
  readonly key: Key;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
  readonly lease: LeaseId;
  readonly timeMs: number | undefined;
  readonly ttlMs: number | undefined;
  readonly deadlineMs: number | undefined;
  declare readonly user?: string;
  readonly seq: number;
  readonly valueLength: number;
  readonly #source: ValueSource;

  constructor(head: Omit<Entry, "value">, seq: number, valueLength: number, source: ValueSource) {
    this.key = head.key;
    this.createRevision = head.createRevision;
    this.modRevision = head.modRevision;
    this.version = head.version;
    this.lease = head.lease;
    this.timeMs = head.timeMs;
    this.ttlMs = head.ttlMs;
    this.deadlineMs = head.deadlineMs;
    if (head.user !== undefined) this.user = head.user;
    this.seq = seq;
    this.valueLength = valueLength;
    this.#source = source;
  }

  get value(): Value {
    return this.#source.value(this.seq);
  }
}

/** Whether a value is kept only in the storage. Auth records never are, because every request reads them. */
export function staysInStorage(key: Key, length: number, inlineBytesMax: number): boolean {
  return length > inlineBytesMax && !isAuthKey(key);
}

/** Returns the size of an entry's value without reading it, or 0 if there is no entry. */
export function valueLength(entry: Entry | undefined): number {
  return entry instanceof StoredEntry ? entry.valueLength : (entry?.value.length ?? 0);
}

/** Returns the entry with its value loaded into memory. */
export function loaded(entry: Entry): Entry {
  return entry instanceof StoredEntry ? withValue(entry, entry.value) : entry;
}

/** Returns a plain copy of an entry with a different value. */
export function withValue(entry: Entry, value: Value): Entry {
  const { key, createRevision, modRevision, version, lease, timeMs, ttlMs, deadlineMs, user = "" } = entry;
  return attributed(
    { key, value, createRevision, modRevision, version, lease, timeMs, ttlMs, deadlineMs },
    user,
  );
}
