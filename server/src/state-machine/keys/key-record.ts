import type { LeaseId } from "../leases/lease-id.ts";
import { attributed, type Entry } from "./entry.ts";
import type { Key } from "./key.ts";
import { OlderVersions } from "./older-versions.ts";
import { StoredEntry, type ValueSource } from "./stored-entry.ts";
import type { Value } from "./value.ts";

/**
 * Number of records per block. Small enough to waste little memory in a small store and to allocate without a
 * noticeable pause.
 */
export const BLOCK_RECORDS = 512;

// Offsets of a record's numeric fields.
const SEQ = 0;
const REVISION = 1;
const CREATE_REVISION = 2;
const VERSION = 3;
const LEASE = 4;
const HASH_A = 5;
const HASH_B = 6;
const TIME = 7;
const NUMBERS = 8;

/** A placeholder for a lease ID that is stored in `largeLeases`. */
const LARGE_LEASE = -1;

/**
 * A block of key records, stored by column. Using objects for each record and its current version would cost
 * 90 more bytes per key and give the garbage collector millions of objects to trace. Typed arrays are avoided
 * because they live outside V8's heap, which is what the low-memory check measures.
 */
export class RecordBlock {
  readonly numbers = new Array<number>(BLOCK_RECORDS * NUMBERS).fill(0);
  readonly keys = new Array<Key>(BLOCK_RECORDS).fill("");
  /**
   * Each key's current value, or only its length if the value is kept on disk. Undefined for a deleted key.
   */
  readonly values = new Array<Value | number | undefined>(BLOCK_RECORDS).fill(undefined);
  // The following arrays grow on demand, since most keys have no value in them.
  /** The lease IDs that are held as strings, because they are negative or too large for a number. */
  readonly largeLeases: (LeaseId | undefined)[] = [];
  readonly users: (string | undefined)[] = [];
  readonly ttlsMs: (number | undefined)[] = [];
  readonly deadlinesMs: (number | undefined)[] = [];
  readonly older: (OlderVersions | undefined)[] = [];
}

/**
 * What the store holds for a key: its current version, and where its retained older versions are.
 * This is a view of a block, created on every lookup.
 */
export class KeyRecord {
  /**
   * Objects with the shapes of an entry. They keep V8 from treating its numeric fields as floating-point,
   * which would cost each entry four more objects, and a quarter of what a put leaves for a full collection.
   */
  static readonly entryShapes: readonly object[] = [
    {
      key: "",
      value: "",
      createRevision: "",
      modRevision: "",
      version: "",
      lease: "",
      timeMs: "",
      ttlMs: "",
      deadlineMs: "",
    },
    {
      key: "",
      value: "",
      createRevision: "",
      modRevision: "",
      version: "",
      lease: "",
      timeMs: "",
      ttlMs: "",
      deadlineMs: "",
      user: "",
    },
  ];

  /** Number of the record; reused once the record is removed. */
  readonly id: number;
  readonly #block: RecordBlock;
  readonly #row: number;

  constructor(block: RecordBlock, id: number) {
    this.id = id;
    this.#block = block;
    this.#row = id % BLOCK_RECORDS;
  }

  get key(): Key {
    return this.#block.keys[this.#row] ?? "";
  }

  set key(key: Key) {
    this.#block.keys[this.#row] = key;
  }

  get exists(): boolean {
    return this.#block.values[this.#row] !== undefined;
  }

  /** Returns the current version, or undefined if the key is deleted. */
  current(source: ValueSource): Entry | undefined {
    const value = this.#block.values[this.#row];
    if (value === undefined) return undefined;
    const entry = {
      key: this.key,
      value: typeof value === "number" ? "" : value,
      createRevision: this.#number(CREATE_REVISION),
      modRevision: this.revision,
      version: this.#number(VERSION),
      lease: this.lease,
      timeMs: this.#number(TIME) || undefined,
      ttlMs: this.#block.ttlsMs[this.#row],
      deadlineMs: this.#block.deadlinesMs[this.#row],
    };
    const full = attributed(entry, this.#block.users[this.#row] ?? "");
    return typeof value === "number" ? new StoredEntry(full, this.seq, value, source) : full;
  }

  /** Whether the current value is kept only in storage, not in memory. */
  get isStored(): boolean {
    return typeof this.#block.values[this.#row] === "number";
  }

  /** Keeps only the length of the current value. */
  dropValue(length: number): void {
    this.#block.values[this.#row] = length;
  }

  /** The sequence number of the key's last change. */
  get seq(): number {
    return this.#number(SEQ);
  }

  /** Revision of the last change, be it a put or a delete. */
  get revision(): number {
    return this.#number(REVISION);
  }

  /** Lease of the current version; 0 for none, and for a deleted key. */
  get lease(): LeaseId {
    const lease = this.#number(LEASE);
    return lease === LARGE_LEASE ? (this.#block.largeLeases[this.#row] ?? 0) : lease;
  }

  /** Digest of the current version, kept so that replacing it need not read its value again. */
  get hashA(): number {
    return this.#number(HASH_A);
  }

  get hashB(): number {
    return this.#number(HASH_B);
  }

  /** The older versions; undefined for the many keys that have none. */
  get older(): OlderVersions | undefined {
    return this.#block.older[this.#row];
  }

  /** Applies the key's next change and stores the new version's digest. `entry` is undefined for a delete. */
  change(seq: number, revision: number, entry: Entry | undefined, hashA: number, hashB: number): void {
    const { numbers, values, users, ttlsMs, deadlinesMs, largeLeases } = this.#block;
    const at = this.#row * NUMBERS;
    numbers[at + SEQ] = seq;
    numbers[at + REVISION] = revision;
    numbers[at + CREATE_REVISION] = entry?.createRevision ?? 0;
    numbers[at + VERSION] = entry?.version ?? 0;
    const lease = entry?.lease ?? 0;
    numbers[at + LEASE] = typeof lease === "number" ? lease : LARGE_LEASE;
    if (typeof lease !== "number") largeLeases[this.#row] = lease;
    numbers[at + HASH_A] = hashA;
    numbers[at + HASH_B] = hashB;
    numbers[at + TIME] = entry?.timeMs ?? 0;
    values[this.#row] = entry?.value;
    if (entry?.user !== undefined || this.#row < users.length) users[this.#row] = entry?.user;
    if (entry?.ttlMs !== undefined || this.#row < ttlsMs.length) {
      ttlsMs[this.#row] = entry?.ttlMs;
      deadlinesMs[this.#row] = entry?.deadlineMs;
    }
  }

  /** Moves the key's latest change to its older versions, before a new change replaces it. */
  supersede(): void {
    const seq = this.exists ? this.seq : -this.seq;
    if (this.older === undefined) this.#block.older[this.#row] = new OlderVersions(this.revision, seq);
    else this.older.push(this.revision, seq);
  }

  /** Drops the oldest superseded version and returns its sequence number, or undefined if there is none. */
  forgetOldest(): number | undefined {
    const { older } = this;
    const seq = older?.forgetOldest();
    if (older?.isEmpty) this.#block.older[this.#row] = undefined;
    return seq;
  }

  /** Whether the key exists as of `revision`, which is not compacted. */
  existsAt(revision: number): boolean {
    return this.revision <= revision ? this.exists : (this.older?.seqAt(revision) ?? 0) > 0;
  }

  #number(which: number): number {
    return this.#block.numbers[this.#row * NUMBERS + which] ?? 0;
  }
}
