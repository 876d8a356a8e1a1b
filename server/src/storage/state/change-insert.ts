import type { Database, Statement } from "better-sqlite3";
import { type RowContent, rowChecksum } from "./change-row.js";

/** The number of rows per INSERT statement. Batching helps because call overhead dominates for small rows. */
const ROWS_PER_STATEMENT = 32;

type Column = number | string | Uint8Array | null;

/** Appends changes to the history, many rows at a time. */
export class ChangeInsert {
  readonly #hasUsers: boolean;
  readonly #columns: Column[] = [];
  readonly #one: Statement<[Column[]]>;
  readonly #many: Statement<[Column[]]>;

  /** `hasUsers` says whether a row ends with the name of a user. */
  constructor(db: Database, hasUsers: boolean) {
    this.#hasUsers = hasUsers;
    this.#one = db.prepare<[Column[]]>(statementOf(1, hasUsers));
    this.#many = db.prepare<[Column[]]>(statementOf(ROWS_PER_STATEMENT, hasUsers));
  }

  /** Adds a row. Rows are inserted in order, at the latest by `finish`. */
  add(row: RowContent): void {
    const { seq, revision, key, put, value, createRevision, version, lease, user = "" } = row;
    this.#columns.push(seq, revision, key, put, value, createRevision, version, lease, rowChecksum(row));
    if (this.#hasUsers) this.#columns.push(user);
    if (this.#columns.length === ROWS_PER_STATEMENT * widthOf(this.#hasUsers))
      this.#many.run(this.#columns.splice(0));
  }

  finish(): void {
    const columns = this.#columns.splice(0);
    const width = widthOf(this.#hasUsers);
    for (let at = 0; at < columns.length; at += width) this.#one.run(columns.slice(at, at + width));
  }
}

function widthOf(hasUsers: boolean): number {
  return hasUsers ? 10 : 9;
}

function statementOf(rows: number, hasUsers: boolean): string {
  const row = `(${Array(widthOf(hasUsers)).fill("?").join(", ")})`;
  return `INSERT INTO change VALUES ${Array(rows).fill(row).join(", ")}`;
}
