import { Fenced, InvalidArgument } from "../../errors/quorate-error.js";
import type { Ownership } from "../../kv/options.js";
import { fenceGateCalls } from "./arguments.js";

/** Stores the highest token seen for a key, and returns a row unless a higher one was seen before. */
const statement = (key: string, token: string): string =>
  `INSERT INTO quorate_fence (key, token) VALUES (${key}, ${token})
   ON CONFLICT (key) DO UPDATE SET token = excluded.token WHERE quorate_fence.token <= excluded.token
   RETURNING token`;

/**
 * A fence for data outside the cluster, for example in a database: it refuses writes made there under a lock
 * or leadership once an owner with a higher token has written. In the transaction of every such write,
 * execute the statement for your database with the key and the token of the ownership, and pass the rows that
 * it returned to `check`.
 *
 * Invariant: an owner that was overtaken can write no more, since the statement locks the row until the end
 * of the transaction. The owner with the highest token seen so far is let through: a new owner shuts out the
 * old one by its own first write.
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
  /** The statement for SQLite, from 3.35 on. */
  sqlite: statement("?", "?"),
  /** The statement for PostgreSQL. */
  postgresql: statement("$1", "$2"),
  /** Throws Fenced, so that the transaction is rolled back, unless the statement has returned a row. */
  check(...given: [ownership: Ownership, rows: readonly unknown[]]): void {
    const [{ key, token, shared }, rows] = fenceGateCalls.check(...given);
    if (shared) {
      throw new InvalidArgument(
        `fenceGate.check: ownership: several own ${key} at once, and a gate lets one through`,
      );
    }
    if (rows.length > 0) return;
    throw new Fenced(`${key}: somebody with a higher token than ${token} has written since`);
  },
};
