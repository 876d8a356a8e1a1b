import { Digest, type StateHash } from "../hash.ts";
import { invariant } from "../invariant.ts";
import type { LeaseId } from "../leases/lease-id.ts";
import { CHANGE_LOG_COUNT_MAX, VERSION_OVERHEAD_BYTES } from "../limits.ts";
import type { ImageChange, StateMeta, ValueSummary } from "../state-image.ts";
import type { StepBudget } from "../step-budget.ts";
import type { Steps } from "../steps.ts";
import type { ChangeLog } from "./change-log.ts";
import { attributed, type Change, type Entry, type HistoryReader, timeOfChange } from "./entry.ts";
import { digestEntry } from "./entry-digest.ts";
import { EtcdContenders } from "./etcd-contenders.ts";
import { InnerEntries } from "./inner-entries.ts";
import type { Key } from "./key.ts";
import type { KeyRecord } from "./key-record.ts";
import { KeyRecords } from "./key-records.ts";
import { OrderedKeys } from "./ordered-keys.ts";
import { RevisionIndex } from "./revision-index.ts";
import { loaded, staysInStorage, valueLength } from "./stored-entry.ts";
import { SupersededVersions } from "./superseded-versions.ts";
import { UserNames } from "./user-names.ts";
import type { Value } from "./value.ts";
import { Versions } from "./versions.ts";

/**
 * Returns the bytes that a retained version counts towards the store's size. A delete counts as a version
 * without a value.
 */
export function versionBytes(key: Key, valueBytes = 0): number {
  return key.length + valueBytes + VERSION_OVERHEAD_BYTES;
}

/** A key and the lease that it is attached to. */
interface KeyOnLease {
  readonly key: Key;
  readonly lease: LeaseId;
}

/**
 * The flat multi-version store. Current versions are in memory, except for large values. Large values and
 * older versions are looked up by sequence number, in the change log or through the history reader. Live keys
 * and deleted keys with retained history have separate sorted indexes, so current reads never scan deleted
 * keys.
 *
 * The store retains all current versions, plus every version superseded and every delete made at or after the
 * compacted revision. Reads at the compacted revision therefore work, and watches can start from it.
 */
export class Mvcc {
  readonly live = new OrderedKeys();
  readonly deleted = new OrderedKeys();
  readonly etcdContenders = new EtcdContenders();
  readonly innerEntries = new InnerEntries();
  readonly versions: Versions;
  readonly #records = new KeyRecords();
  readonly #superseded = new SupersededVersions();
  readonly #revisions = new RevisionIndex();
  readonly #changeLog: ChangeLog;
  readonly #hash: StateHash;
  readonly #digest = new Digest();
  #revision = 0;
  #compactedRevision = 0;
  #lastSeq = 0;
  // Whether the current command has made a change, and so has already incremented the revision.
  #changed = false;
  // The user to whom the current command's changes are attributed; "" for none.
  #user = "";
  // The time of the current command's changes.
  #timeMs: number | undefined;
  readonly #names = new UserNames();
  #forgotten: number[] = [];
  // Invariant: live bytes plus history bytes equal the sum of versionBytes over all retained changes, so a
  // restored store computes the same values.
  #liveBytes = 0;
  #historyBytes = 0;
  // Bytes of the versions superseded at #endedRevision, the latest revision that superseded any.
  #endedBytes = 0;
  #endedRevision = 0;

  constructor(changeLog: ChangeLog, history: HistoryReader, hash: StateHash, budget?: StepBudget) {
    this.#changeLog = changeLog;
    this.versions = new Versions(changeLog, history, budget);
    this.#hash = hash;
  }

  /** The current revision. It is incremented by the first change that a command makes. */
  get revision(): number {
    return this.#revision;
  }

  /** The lowest readable revision, 0 when nothing was compacted. */
  get compactedRevision(): number {
    return this.#compactedRevision;
  }

  /**
   * The lowest revision whose compaction removes at least `versions` versions; Infinity if there are fewer.
   */
  revisionCompacting(versions: number): number {
    return (this.#superseded.revisionAt(versions - 1) ?? Number.POSITIVE_INFINITY) + 1;
  }

  /** Sequence number of the last change. */
  get lastSeq(): number {
    return this.#lastSeq;
  }

  /** The number of retained changes. */
  get changeCount(): number {
    return this.live.size + this.#superseded.size;
  }

  /**
   * Returns the sequence number of the first change at or after a readable revision. That change may not
   * exist yet.
   */
  firstSeqFrom(revision: number): number {
    return this.#revisions.firstSeqFrom(revision) ?? this.#lastSeq + 1;
  }

  /** Returns the Unix time of a revision in milliseconds; undefined if it has none, or is not retained. */
  timeOf(revision: number): number | undefined {
    const seq = revision < this.#compactedRevision ? undefined : this.#revisions.firstSeqFrom(revision);
    const change = seq === undefined || seq > this.#lastSeq ? undefined : this.versions.summarized(seq);
    return change?.revision === revision ? timeOfChange(change) : undefined;
  }

  /** Bytes of everything retained: current versions, older ones and deletes. */
  get spaceBytes(): number {
    return this.#liveBytes + this.#historyBytes;
  }

  /** The most bytes that a compaction at the current revision could free. */
  get historyBytes(): number {
    return this.#historyBytes;
  }

  /**
   * `spaceBytes` minus the versions superseded at the current revision, if that is also the compacted
   * revision. Compaction can free those only after another write, so counting them against the space limit
   * could block all writes.
   */
  get heldBytes(): number {
    const stuck = this.#compactedRevision === this.#revision && this.#endedRevision === this.#revision;
    return this.spaceBytes - (stuck ? this.#endedBytes : 0);
  }

  /** The revision the next change will have. */
  get writeRevision(): number {
    return this.#changed ? this.#revision : this.#revision + 1;
  }

  /**
   * Begins a command: its first change raises the revision, the others share it. All are attributed to
   * `user`, "" for none, and have the time `timeMs`.
   */
  beginCommand(user = "", timeMs?: number): void {
    this.#timeMs = timeMs;
    this.#changed = false;
    this.#user = this.#names.shared(user);
  }

  /** Returns the current entry of `key`. */
  get(key: Key): Entry | undefined {
    return this.#records.get(key)?.current(this.versions);
  }

  get longestKeyBytes(): number {
    return this.#records.longestKeyBytes;
  }

  /** Whether the current value of `key` may have to be read from the storage. */
  isStored(key: Key): boolean {
    return this.#records.get(key)?.isStored === true;
  }

  /** Whether `key` exists as of `revision`, which must be readable. */
  existsAt(key: Key, revision: number): boolean {
    return this.#records.get(key)?.existsAt(revision) ?? false;
  }

  /**
   * Returns the entry of `key` at `revision`, which must be readable.
   * @throws Error if the version is missing from the history.
   */
  getAt(key: Key, revision: number): Entry | undefined {
    const record = this.#records.get(key);
    if (record === undefined) return undefined;
    if (record.revision <= revision) return record.current(this.versions);
    const seq = record.older?.seqAt(revision) ?? 0;
    return seq <= 0 ? undefined : this.versions.entry(seq);
  }

  /**
   * Lazily yields the retained changes of `key` from revision `from` to `to`, oldest first, without
   * `previous`.
   * @throws Error if a version is missing from the history.
   */
  *readChanges(key: Key, from: number, to: number): Generator<Change> {
    const record = this.#records.get(key);
    if (record === undefined) return;
    for (const [, seq] of record.older?.between(from, to) ?? []) {
      yield this.#past(Math.abs(seq));
    }
    const { revision, seq } = record;
    const current = record.current(this.versions);
    if (revision < from || revision > to) return;
    if (current === undefined) yield this.#past(seq);
    else yield { seq, revision, key, entry: loaded(current), previous: undefined };
  }

  /**
   * Reads a change that is not a current version. Even a delete must be read from the history, since only
   * that records its user.
   */
  #past(seq: number): Change {
    return { ...this.versions.change(seq), previous: undefined };
  }

  /** Writes a key and returns its previous entry. A command may change each key at most once. */
  put(key: Key, value: Value, lease: LeaseId, ttlMs?: number, deadlineMs?: number): Entry | undefined {
    const revision = this.#raise();
    const known = this.#records.get(key);
    const previous = known?.current(this.versions);
    this.#replace(key, value, known, previous);
    const entry: Entry = {
      key,
      value,
      createRevision: previous === undefined ? revision : previous.createRevision,
      modRevision: revision,
      version: previous === undefined ? 1 : previous.version + 1,
      lease,
      timeMs: this.#timeMs,
      ttlMs,
      deadlineMs,
    };
    this.#change(known ?? this.#records.add(key), revision, attributed(entry, this.#user), previous);
    return previous;
  }

  /**
   * Starts an import command at a later revision. The command must finish by calling `raiseTo` with a higher
   * revision, because imported changes keep their original revisions, which may be in any order.
   */
  beginImport(revision: number): void {
    invariant(revision > this.#revision, `an import at revision ${revision}, after ${this.#revision}`);
    this.#revision = revision;
    this.#changed = true;
    this.#changeLog.skipTo(revision + 1);
  }

  /** Writes an imported entry unchanged, and returns the key's previous entry. */
  import(entry: Entry): Entry | undefined {
    const known = this.#records.get(entry.key);
    const previous = known?.current(this.versions);
    this.#replace(entry.key, entry.value, known, previous);
    this.#change(known ?? this.#records.add(entry.key), entry.modRevision, entry, previous);
    return previous;
  }

  /** Updates history, indexes and sizes for a new version of a key at the current revision. */
  #replace(key: Key, value: Value, known: KeyRecord | undefined, previous: Entry | undefined): void {
    const revision = this.#revision;
    if (known !== undefined) {
      invariant(known.revision < revision, "two changes of one key in one revision");
      known.supersede();
      if (previous === undefined) this.deleted.delete(key);
      else this.#supersede(revision, known, previous);
    }
    if (previous === undefined) this.live.add(key);
    this.#liveBytes += versionBytes(key, value.length);
  }

  /**
   * Deletes a key and returns its previous entry. Does nothing and returns undefined if the key does not
   * exist.
   */
  delete(key: Key): Entry | undefined {
    const record = this.#records.get(key);
    const previous = record?.current(this.versions);
    if (record === undefined || previous === undefined) return undefined;
    const revision = this.#raise();
    invariant(record.revision < revision, "two changes of one key in one revision");
    record.supersede();
    this.live.delete(key);
    this.deleted.add(key);
    // Queue both the deleted version and its tombstone for compaction. The tombstone is not needed once that
    // version is gone.
    this.#supersede(revision, record, previous);
    this.#bury(revision, record);
    this.#change(record, revision, undefined, previous);
    return previous;
  }

  /** Compacts the revisions below `revision`, yielding after about every thousand versions. */
  *compact(revision: number, budget: StepBudget): Steps<void> {
    invariant(revision > this.#compactedRevision && revision <= this.#revision, `compaction at ${revision}`);
    this.#compactedRevision = revision;
    this.#revisions.compact(revision);
    for (;;) {
      const id = this.#superseded.takeBelow(revision);
      if (id === undefined) return;
      if (budget.yieldsBefore(1)) yield;
      const record = this.#records.at(id);
      this.#historyBytes -= this.#superseded.takenBytes;
      const seq = record.forgetOldest();
      if (seq !== undefined) {
        this.#forgotten.push(seq);
        continue;
      }
      invariant(!record.exists, "the version to forget is current");
      this.#forgotten.push(record.seq);
      this.deleted.delete(record.key);
      this.#records.delete(record);
    }
  }

  /** Jumps to a later revision, as if all earlier ones had existed and been compacted. */
  *raiseTo(revision: number, budget: StepBudget): Steps<void> {
    invariant(revision > this.#revision, `a raise from revision ${this.#revision} to ${revision}`);
    this.#revision = revision;
    yield* this.compact(revision, budget);
  }

  /** The seqs of the changes compacted since the last call. */
  takeForgotten(): number[] {
    const forgotten = this.#forgotten;
    this.#forgotten = [];
    return forgotten;
  }

  /**
   * Incrementally restores a saved state's retained changes in sequence order, then sets the given revisions.
   * Changes at or after the compacted revision are added to the change log, up to its capacity. Returns the
   * keys that are attached to leases.
   */
  *restore(
    changes: Iterable<ImageChange>,
    { revision, compactedRevision, lastSeq }: StateMeta,
    budget: StepBudget,
  ): Generator<undefined, Iterable<KeyOnLease>> {
    let firstRevision = Math.max(1, compactedRevision);
    let logging = false;
    // IDs of the records whose keys were attached to a lease at any point.
    const onLease = new Set<number>();
    for (const change of changes) {
      // Charge each KiB of a value as one small change, which takes about as long.
      if (budget.yieldsBefore(1 + ((change.entry?.value.length ?? 0) >>> 10))) yield;
      invariant(change.seq > this.#lastSeq, `change ${change.seq} is out of order`);
      // Imported changes may be out of revision order, but they and all earlier changes are below the
      // compacted revision.
      const isInOrder = change.revision >= this.#revision || this.#revision < compactedRevision;
      invariant(isInOrder, `change ${change.seq} goes back in revision`);
      this.#lastSeq = change.seq;
      this.#revision = Math.max(this.#revision, change.revision);
      const previous = this.#restoreChange(change, onLease);
      if (change.revision < compactedRevision) continue;
      this.#revisions.add(change.revision, change.seq);
      // Skip changes that are too old to fit in the change log (sequence numbers have no gaps from the
      // compacted revision on), and changes whose values were not loaded.
      if (change.seq <= lastSeq - CHANGE_LOG_COUNT_MAX || change.summary !== undefined) {
        logging = false;
        firstRevision = change.revision + 1;
        continue;
      }
      if (!logging) this.#changeLog.restart(firstRevision);
      logging = true;
      this.#changeLog.push({ ...change, previous });
      this.#changeLog.trim(change.seq);
    }
    if (!logging) this.#changeLog.restart(firstRevision);
    invariant(this.#lastSeq <= lastSeq && this.#revision <= revision, "the history goes past its end");
    yield* this.#buildIndexes(budget);
    this.#lastSeq = lastSeq;
    this.#revision = revision;
    this.#compactedRevision = compactedRevision;
    return this.#findLeasedKeys(onLease);
  }

  /** Yields the keys of these records that are currently attached to a lease. */
  *#findLeasedKeys(ids: Iterable<number>): Generator<KeyOnLease> {
    for (const id of ids) {
      const record = this.#records.at(id);
      if (record.lease !== 0) yield record;
    }
  }

  /** Fills the indexes with the keys of all records. */
  *#buildIndexes(budget: StepBudget): Generator<undefined, void> {
    const live: Key[] = [];
    const deleted: Key[] = [];
    for (const record of this.#records.all()) {
      if (budget.endsBeforeKeys(1)) yield;
      (record.exists ? live : deleted).push(record.key);
    }
    yield* this.live.fill(live, budget);
    yield* this.deleted.fill(deleted, budget);
  }

  /**
   * Restores one change without updating the indexes, and returns the previous entry. Adds the record's ID to
   * `onLease` if the key is attached to a lease.
   */
  #restoreChange(
    { key, seq, revision, entry, summary }: ImageChange,
    onLease: Set<number>,
  ): Entry | undefined {
    const known = this.#records.get(key);
    const previous = known?.current(this.versions);
    known?.supersede();
    if (known !== undefined && previous !== undefined) this.#supersede(revision, known, previous);
    const record = known ?? this.#records.add(key);
    if (entry === undefined) this.#bury(revision, record);
    else this.#liveBytes += versionBytes(key, (summary ?? entry.value).length);
    if (entry !== undefined && entry.lease !== 0) onLease.add(record.id);
    this.#setCurrent(record, seq, revision, entry, summary);
    this.etcdContenders.changed(previous, entry);
    this.innerEntries.changed(previous, entry);
    return previous;
  }

  /** Marks a key's current version as superseded at `revision`. */
  #supersede(revision: number, record: KeyRecord, version: Entry): void {
    const bytes = versionBytes(record.key, valueLength(version));
    this.#liveBytes -= bytes;
    this.#hash.remove(record.hashA, record.hashB);
    this.#end(revision, record, bytes);
  }

  /**
   * Queues a tombstone for compaction immediately, because it need not outlive the version that it deleted.
   */
  #bury(revision: number, record: KeyRecord): void {
    this.#end(revision, record, versionBytes(record.key));
  }

  #end(revision: number, record: KeyRecord, bytes: number): void {
    if (this.#endedRevision !== revision) this.#endedBytes = 0;
    this.#endedRevision = revision;
    this.#endedBytes += bytes;
    this.#historyBytes += bytes;
    this.#superseded.push(revision, record.id, bytes);
  }

  #raise(): number {
    if (!this.#changed) {
      this.#changed = true;
      this.#revision += 1;
    }
    return this.#revision;
  }

  /** Records a key's next change. Its previous version must already be marked as superseded. */
  #change(record: KeyRecord, revision: number, entry: Entry | undefined, previous: Entry | undefined): void {
    this.#lastSeq += 1;
    const seq = this.#lastSeq;
    this.#revisions.add(revision, seq);
    this.#setCurrent(record, seq, revision, entry);
    this.etcdContenders.changed(previous, entry);
    this.innerEntries.changed(previous, entry);
    const { key } = record;
    this.#changeLog.push(
      entry === undefined
        ? {
            seq,
            revision,
            key,
            entry,
            previous,
            deletedBy: this.#user || undefined,
            deletedAtMs: this.#timeMs,
          }
        : { seq, revision, key, entry, previous },
    );
  }

  #setCurrent(
    record: KeyRecord,
    seq: number,
    revision: number,
    entry: Entry | undefined,
    summary?: ValueSummary,
  ): void {
    if (entry !== undefined && summary === undefined) digestEntry(this.#digest, entry);
    const { a, b } = summary ?? this.#digest;
    record.change(seq, revision, entry, a, b);
    if (entry === undefined) return;
    this.#hash.add(a, b);
    const { length } = summary ?? entry.value;
    // The value can be dropped here: the change log keeps it until it is written to storage.
    if (summary !== undefined || staysInStorage(entry.key, length, this.versions.inlineBytesMax)) {
      record.dropValue(length);
    }
  }
}
