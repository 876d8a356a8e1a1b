import { withUnknownOutcome } from "../../errors/error-class.ts";
import { Fenced, InvalidArgument } from "../../errors/quorate-error.ts";
import type { Ownership } from "../../kv/options.ts";
import { abortWith } from "../../process/abort-listeners.ts";
import { lazyAbortController } from "../../process/lazy-abort-controller.ts";
import { fenceGateCalls } from "./arguments.ts";
import { type GateOptions, inSqlTransaction } from "./gated-transaction.ts";
import type { SqlClient, SqlPool } from "./sql-connection.ts";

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
    throw new Fenced(
      `${key}: an owner with a higher token than ${token} has already written; if there was no other owner, the cluster may be newer than the table quorate_fence, because a new cluster starts its tokens again: see "The database rejects every new holder" in docs/recipes/database-fencing.md`,
    );
  },
  /**
   * Runs `work` in a PostgreSQL transaction that passes the gate first, so that no other owner writes between
   * the reads and the writes of `work`. Commits and resolves with the result of `work`, or rolls back and
   * rejects: with Fenced if a later owner has passed the gate, with the reason of a lock's signal as soon as
   * that is aborted, with DeadlineExceeded after `idleTimeoutMs`, or with the error of `work` or of pg. Only
   * after OutcomeUnknown may the transaction have been committed.
   *
   * `ownership` is a lock, an array of locks, or the result of `lockAll`. The connection that `work` receives
   * rejects BEGIN, COMMIT and ROLLBACK, and every statement after the transaction has ended. With a client
   * taken from a Pool, the call settles only once `work` has, or the connection is closed. Any other
   * `database`, such as a Client or a wrapper of a pool, is rejected with InvalidArgument.
   */
  async transaction<Client extends SqlClient, Result>(
    ...given: [
      database: SqlPool<Client> | Client,
      ownership: Ownership | readonly Ownership[] | { readonly locks: readonly Ownership[] },
      work: (client: Client) => Result | Promise<Result>,
      options?: GateOptions,
    ]
  ): Promise<Result> {
    const [, locks, , options] = fenceGateCalls.transaction(...given);
    for (const lock of locks) requireExclusive("fenceGate.transaction", lock);
    const [database, , work] = given;
    const signals = locks.flatMap(({ signal }) => signal ?? []);
    const lost = lazyAbortController(() => signals.some(({ aborted }) => aborted));
    const forget = abortWith(lost, signals);
    let hasStarted = false;
    const gated = async (client: Client): Promise<Result> => {
      // Lock the rows in key order, so that two transactions cannot deadlock.
      for (const lock of locks.sort((a, b) => (a.key < b.key ? -1 : 1))) {
        const { rows } = await client.query(fenceGate.postgresql, [lock.key, lock.token]);
        fenceGate.check(lock, rows);
      }
      lost.signal.throwIfAborted();
      hasStarted = true;
      return work(client);
    };
    try {
      return await inSqlTransaction(database, gated, lost.signal, options);
    } catch (error) {
      throw hasStarted ? withUnknownOutcome(error) : error;
    } finally {
      forget();
    }
  },
};

function requireExclusive(call: string, { key, shared }: Ownership): void {
  if (!shared) return;
  throw new InvalidArgument(
    `${call}: ownership: ${key} has shared owners, but a fence gate requires an exclusive lock`,
  );
}
