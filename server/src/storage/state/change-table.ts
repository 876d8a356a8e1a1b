import type { Database, Statement } from "better-sqlite3";
import type { Change } from "../../state-machine/keys/entry.js";
import { UserNames } from "../../state-machine/keys/user-names.js";
import { ChangeInsert } from "./change-insert.js";
import { readChanges } from "./change-pages.js";
import { type ChangeRow, toChange } from "./change-row.js";
import { leaseIdIn } from "./state-tables.js";

/**
 * The history on disk, by change number. The constructor finds out whether the table has a column for users:
 * once that is added, make a new instance.
 */
export class ChangeTable {
  /** Whether the table has a column for users. */
  readonly hasUsers: boolean;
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
    this.hasUsers =
      db.prepare("SELECT 1 FROM pragma_table_info('change') WHERE name = 'user'").get() !== undefined;
    const columns = `seq, revision, key, put, value, create_revision, version, ${leaseIdIn("lease")} AS lease,
      checksum${this.hasUsers ? ", user" : ""}`;
    this.#select = db.prepare(`SELECT ${columns} FROM change WHERE seq = ?`);
    this.#selectFrom = db.prepare(`SELECT ${columns} FROM change WHERE seq >= ? ORDER BY seq`);
    this.#selectBefore = db.prepare(`SELECT ${columns} FROM change WHERE seq < ? ORDER BY seq DESC LIMIT 1`);
    this.#selectPosition = db.prepare("SELECT seq, revision FROM change WHERE seq >= ? ORDER BY seq LIMIT 1");
    this.#insert = new ChangeInsert(db, this.hasUsers);
    this.#delete = db.prepare("DELETE FROM change WHERE seq BETWEEN ? AND ?");
  }

  /** Appends changes, in order. To be called within a transaction. */
  append(changes: readonly Change[]): void {
    this.#insert.run(changes);
  }

  /**
   * Deletes the changes of these numbers, in any order: those that follow each other by one statement.
   * Returns how many statements that took.
   */
  delete(seqs: readonly number[]): number {
    const sorted = Float64Array.from(seqs).sort();
    let statements = 0;
    for (let at = 0; at < sorted.length; statements += 1) {
      const first = sorted[at] ?? 0;
      let last = first;
      for (at += 1; sorted[at] === last + 1; at += 1) last += 1;
      this.#delete.run(first, last);
    }
    return statements;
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
  all(): Generator<Change> {
    return readChanges(this.#db, this.#file, this.#names, this.hasUsers, (seq) => this.get(seq));
  }

  /**
   * Up to `limit` changes from `revision` on, in order and without `previous`, and none before `seq`.
   * `lastSeq` is the number of the last change.
   * @throws CorruptData when one is not what was written.
   */
  from(revision: number, limit: number, seq: number, lastSeq: number): Change[] {
    const first = this.#firstSeqOf(revision, lastSeq);
    // The search trusts what it reads. That this row is sound shows that it ended in the right place.
    const before = this.#selectBefore.get(first);
    if (before !== undefined) this.#changeOf(before);
    const changes: Change[] = [];
    for (const row of this.#selectFrom.iterate(Math.max(first, seq))) {
      if (changes.length >= limit) break;
      changes.push(this.#changeOf(row));
    }
    return changes;
  }

  #changeOf(row: ChangeRow): Change {
    return toChange(row, this.#file, this.#names);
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
