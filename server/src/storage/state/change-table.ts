import type { Database, Statement } from "better-sqlite3";
import { bounds } from "../../bounds.js";
import type { Change } from "../../state-machine/keys/entry.js";
import { UserNames } from "../../state-machine/keys/user-names.js";
import type { ImageChange } from "../../state-machine/state-image.js";
import { ChangeInsert } from "./change-insert.js";
import { readChanges } from "./change-pages.js";
import {
  type ChangeRow,
  damagedChange,
  LARGE_PUT,
  type RowContent,
  rowChecksum,
  toChange,
} from "./change-row.js";
import { hasLargeValue, LargeValues } from "./large-values.js";
import { formatOf, LARGE_VALUES_STATE_FORMAT, leaseIdIn } from "./state-tables.js";

/** Bytes of a value that take as long to verify as a row does, and bytes of the numbers in a row. */
const ROW_COST_BYTES = 1_024;
const ROW_NUMBERS_BYTES = 24;

/** The outcome of verifying a part of the history. */
export interface Verified {
  /** Undefined at the end. */
  readonly nextSeq: number | undefined;
  /** Rows that still hold a large value, although the file has a table for those. */
  readonly misplaced: readonly RowContent[];
  /** Bytes of the rows without their large values. */
  readonly indexBytes: number;
}

export function hasUsersColumn(db: Database): boolean {
  // Reading a table makes SQLite notice a schema that another connection has changed.
  const sql = db.prepare<[], string>("SELECT sql FROM sqlite_schema WHERE name = 'change'").pluck().get();
  return sql?.includes("user TEXT") === true;
}

/**
 * The history on disk, by change number. The constructor finds out whether the table has a column for users:
 * once that is added, make a new instance.
 */
export class ChangeTable {
  /** Whether the table has a column for users. */
  readonly hasUsers: boolean;
  readonly #separatesValues: boolean;
  #preparedValues: LargeValues | undefined;
  readonly #db: Database;
  readonly #file: string;
  readonly #names = new UserNames();
  readonly #select: Statement<[number], ChangeRow>;
  readonly #selectFrom: Statement<[number], ChangeRow>;
  readonly #selectBefore: Statement<[number], ChangeRow>;
  readonly #selectPosition: Statement<[number], { seq: number; revision: number }>;
  readonly #insert: ChangeInsert;
  readonly #delete: Statement<[number, number]>;

  constructor(db: Database, file: string) {
    this.#db = db;
    this.#file = file;
    this.hasUsers = hasUsersColumn(db);
    this.#separatesValues = formatOf(db) >= LARGE_VALUES_STATE_FORMAT;
    const columns = `seq, revision, key, put, value, create_revision AS createRevision, version, ${leaseIdIn("lease")} AS lease,
      checksum${this.hasUsers ? ", user" : ""}`;
    this.#select = db.prepare(`SELECT ${columns} FROM change WHERE seq = ?`);
    this.#selectFrom = db.prepare(`SELECT ${columns} FROM change WHERE seq >= ? ORDER BY seq`);
    this.#selectBefore = db.prepare(`SELECT ${columns} FROM change WHERE seq < ? ORDER BY seq DESC LIMIT 1`);
    this.#selectPosition = db.prepare("SELECT seq, revision FROM change WHERE seq >= ? ORDER BY seq LIMIT 1");
    this.#insert = new ChangeInsert(db, this.hasUsers);
    this.#delete = db.prepare("DELETE FROM change WHERE seq BETWEEN ? AND ?");
  }

  /** Prepared on first use: another connection may add the table at any time. */
  get #largeValues(): LargeValues {
    this.#preparedValues ??= new LargeValues(this.#db, this.#file);
    return this.#preparedValues;
  }

  /** The number of the last row; 0 for none. */
  get lastSeq(): number {
    return this.#db.prepare<[], number | null>("SELECT max(seq) FROM change").pluck().get() ?? 0;
  }

  /** Inserts rows, in order. To be called within a transaction. */
  append(rows: Iterable<RowContent>): void {
    for (const row of rows) {
      this.#insert.add(this.#separatesValues && hasLargeValue(row) ? this.#largeValues.store(row) : row);
    }
    this.#insert.finish();
  }

  /** Deletes the changes of these numbers, in any order: those that follow each other by one statement. */
  delete(seqs: readonly number[]): void {
    const sorted = Float64Array.from(seqs).sort();
    for (let at = 0; at < sorted.length; ) {
      const first = sorted[at] ?? 0;
      let last = first;
      for (at += 1; sorted[at] === last + 1; at += 1) last += 1;
      this.#delete.run(first, last);
      if (this.#separatesValues) this.#largeValues.delete(first, last);
    }
  }

  /**
   * The change of that number, without `previous`; undefined when it is not on disk.
   * @throws CorruptData when it is not what was written.
   */
  get(seq: number): Change | undefined {
    const row = this.#select.get(seq);
    return row === undefined ? undefined : this.#changeOf(row);
  }

  /** Every change, in order and without `previous`, read lazily. */
  all(): Generator<ImageChange> {
    return readChanges(this.#db, this.#file, this.#names, this.hasUsers, (seq) => this.get(seq));
  }

  /**
   * Up to `limit` changes from `revision` on, in order and without `previous`, and none before `seq`.
   * None are after `lastSeq`, and they are fewer if their values are large.
   * @throws CorruptData when one is not what was written.
   */
  from(revision: number, limit: number, seq: number, lastSeq: number): Change[] {
    const first = this.#firstSeqOf(revision, lastSeq);
    // The search trusts what it reads. That this row is sound shows that it ended in the right place.
    const before = this.#selectBefore.get(first);
    if (before !== undefined) this.#checkRow(before);
    const changes: Change[] = [];
    let bytes = 0;
    for (const row of this.#selectFrom.iterate(Math.max(first, seq))) {
      if (changes.length >= limit || row.seq > lastSeq || bytes >= bounds.watchCatchUpBytesMax) break;
      const change = this.#changeOf(row);
      bytes += change.entry?.value.length ?? 0;
      changes.push(change);
    }
    return changes;
  }

  /**
   * Reads and checks about `bytesMax` of changes and values, from `seq` on.
   * @throws CorruptData when one is not what was written.
   */
  verify(seq: number, bytesMax: number): Verified {
    const misplaced: RowContent[] = [];
    let [bytes, indexBytes] = [0, 0];
    for (const row of this.#selectFrom.iterate(seq)) {
      if (bytes >= bytesMax) return { nextSeq: row.seq, misplaced, indexBytes };
      bytes += ROW_COST_BYTES + ((this.#checked(row) ?? row.value)?.length ?? 0);
      const isLarge = hasLargeValue(row);
      indexBytes += ROW_NUMBERS_BYTES + row.key.length + (isLarge ? 0 : (row.value?.length ?? 0));
      if (isLarge && this.#separatesValues) misplaced.push(row);
    }
    return { nextSeq: undefined, misplaced, indexBytes };
  }

  /** Verifies everything, and returns the bytes of the index. `checkWanted` may throw to end that. */
  verifyAll(checkWanted: () => void = () => undefined): number {
    let total = 0;
    for (let seq: number | undefined = 0; seq !== undefined; ) {
      checkWanted();
      const { nextSeq, indexBytes }: Verified = this.verify(seq, bounds.scrubRoundBytes);
      total += indexBytes;
      seq = nextSeq;
    }
    return total;
  }

  #changeOf(row: ChangeRow): Change {
    return toChange(row, this.#names, this.#checked(row));
  }

  /** Checks a row, and returns the large value that it refers to, if any. */
  #checked(row: ChangeRow): Uint8Array | undefined {
    this.#checkRow(row);
    return row.put === LARGE_PUT ? this.#largeValues.load(row) : undefined;
  }

  #checkRow(row: ChangeRow): void {
    if (rowChecksum(row) !== row.checksum) throw damagedChange(row.seq, this.#file);
  }

  /**
   * The lowest number of a change at `revision` or later, by binary search: revisions rise with the number.
   */
  #firstSeqOf(revision: number, lastSeq: number): number {
    let low = 0;
    let high = lastSeq + 1;
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      // Numbers have gaps where history was compacted, so a probe finds the next existing one.
      const found = this.#selectPosition.get(middle);
      if (found === undefined || found.revision >= revision) high = middle;
      else low = found.seq + 1;
    }
    return low;
  }
}
