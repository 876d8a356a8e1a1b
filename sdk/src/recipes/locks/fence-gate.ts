import { Fenced, InvalidArgument } from "../../errors/quorate-error.js";
import type { Ownership } from "../../kv/options.js";
import { fenceGateCalls } from "./arguments.js";

/** Stores the highest token seen for a key, and returns a row unless a higher one was seen before. */
const statement = (key: string, token: string): string =>
  `INSERT INTO quorate_fence (key, token) VALUES (${key}, ${token})
   ON CONFLICT (key) DO UPDATE SET token = excluded.token WHERE quorate_fence.token <= excluded.token
   RETURNING token`;

/**
 * Fencing for data outside the cluster, such as a SQL database. It rejects a write once an owner with a
 * higher token has written. In the transaction of every write, execute the statement for your database with
 * the key and token of the lock or leadership, and pass the returned rows to `check`.
 *
 * Invariant: a superseded owner cannot write, because the statement locks the row until the transaction ends
 * and accepts only the highest token seen so far. A new owner's first write fences out the old owner.
 *
 * @example
 * db.exec(fenceGate.table);
 * const writeUnder = db.transaction((lock) => {
 *   fenceGate.check(lock, db.prepare(fenceGate.sqlite).all(lock.key, lock.token));
 *   db.prepare("UPDATE report SET state = 'done'").run();
 * });
 */
export const fenceGate = {
  /** Creates the table, which has a row for each key. */
  table: "CREATE TABLE IF NOT EXISTS quorate_fence (key TEXT PRIMARY KEY, token BIGINT NOT NULL)",
  /** The statement for SQLite 3.35 or later. */
  sqlite: statement("?", "?"),
  /** The statement for PostgreSQL. */
  postgresql: statement("$1", "$2"),
  /** Throws Fenced, so that the transaction is rolled back, unless the statement has returned a row. */
  check(...given: [ownership: Ownership, rows: readonly unknown[]]): void {
    const [{ key, token, shared }, rows] = fenceGateCalls.check(...given);
    if (shared) {
      throw new InvalidArgument(
        `fenceGate.check: ownership: ${key} has shared owners, but a fence gate requires an exclusive lock`,
      );
    }
    if (rows.length > 0) return;
    throw new Fenced(`${key}: an owner with a higher token than ${token} has already written`);
  },
};
