import { propertyOf } from "../../errors/property.js";
import { Fenced, InvalidArgument } from "../../errors/quorate-error.js";
import type { Ownership } from "../../kv/options.js";
import { fenceGateCalls } from "./arguments.js";
import { type GateOptions, inSqlTransaction, type SqlClient, type SqlPool } from "./gated-transaction.js";

/** Stores the highest token seen for a key, and returns a row unless a higher one was seen before. */
const statement = (key: string, token: string): string =>
  `INSERT INTO quorate_fence (key, token) VALUES (${key}, ${token})
   ON CONFLICT (key) DO UPDATE SET token = excluded.token WHERE quorate_fence.token <= excluded.token
   RETURNING token`;

/**
 * Fencing for data outside the cluster, such as a SQL database. It rejects a write once an owner with a
 * higher token has written. With the package pg, use `transaction`. With another driver, start every
 * transaction with the statement for your database, before any read, and pass the returned rows to `check`.
 *
 * Invariant: a superseded owner cannot write, because the statement locks the row until the transaction ends
 * and accepts only the highest token seen so far. A new owner's first write fences out the old owner.
 *
 * @example
 * await quorate.withLock("/locks/report", (_, lock) =>
 *   fenceGate.transaction(pool, lock, (client) => client.query("UPDATE report SET state = 'done'")),
 * );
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
    const [ownership, rows] = fenceGateCalls.check(...given);
    requireExclusive("fenceGate.check", ownership);
    if (rows.length > 0) return;
    const { key, token } = ownership;
    throw new Fenced(`${key}: an owner with a higher token than ${token} has already written`);
  },
  /**
   * Runs `work` in a PostgreSQL transaction that passes the gate first, so that no other owner writes between
   * the reads and the writes of `work`. Commits and resolves with the result of `work`, or rolls back and
   * rejects: with Fenced if a later owner has passed the gate, with the reason of the lock's signal if that
   * was aborted, with DeadlineExceeded after `idleTimeoutMs`, or with the error of `work` or of pg.
   */
  async transaction<Client extends SqlClient, Result>(
    ...given: [
      database: SqlPool<Client> | Client,
      ownership: Ownership,
      work: (client: Client) => Result | Promise<Result>,
      options?: GateOptions,
    ]
  ): Promise<Result> {
    const [, ownership, , options] = fenceGateCalls.transaction(...given);
    requireExclusive("fenceGate.transaction", ownership);
    const [database, held, work] = given;
    const gated = async (client: Client): Promise<Result> => {
      const { rows } = await client.query(fenceGate.postgresql, [ownership.key, ownership.token]);
      fenceGate.check(ownership, rows);
      const result = await work(client);
      // A commit would be safe, but `withLock` is about to report the loss, and its caller may then retry.
      const signal = propertyOf(held, "signal");
      if (propertyOf(signal, "aborted") === true) throw propertyOf(signal, "reason");
      return result;
    };
    return inSqlTransaction(database, gated, options);
  },
};

function requireExclusive(call: string, { key, shared }: Ownership): void {
  if (!shared) return;
  throw new InvalidArgument(
    `${call}: ownership: ${key} has shared owners, but a fence gate requires an exclusive lock`,
  );
}
