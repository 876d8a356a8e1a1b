import { duration } from "../../errors/duration.js";
import { propertyOf } from "../../errors/property.js";
import { DeadlineExceeded, InvalidArgument } from "../../errors/quorate-error.js";

/** A connection to PostgreSQL, such as a `Client` or `PoolClient` of the package pg. */
export interface SqlClient {
  /** Executes a statement. */
  query(text: string, values?: unknown[]): Promise<{ readonly rows: unknown[]; readonly command?: string }>;
  /** Adds a listener for the loss of the connection. */
  on?(event: "error", listener: (error: Error) => void): unknown;
  /** Removes that listener. */
  off?(event: "error", listener: (error: Error) => void): unknown;
}

/** A connection that was taken from a pool. */
interface Pooled {
  /** Returns the connection to its pool or, with `destroy`, closes it. */
  release(destroy?: boolean): void;
}

/** A `Pool` of the package pg. */
export interface SqlPool<Client extends SqlClient> {
  /** Distinguishes a pool from a client, which also has `connect`. */
  readonly totalCount: number;
  /** Takes a connection from the pool. */
  connect(): Promise<Client & Pooled>;
  /** Never called. TypeScript infers `Client` only if the overloads line up with those of pg. */
  connect(callback: never): void;
}

/** Options of `fenceGate.transaction`. */
export interface GateOptions {
  /**
   * Milliseconds that may pass between two statements before PostgreSQL rolls the transaction back and closes
   * its connection. It limits how long a paused holder blocks its successor. Default 10,000.
   */
  readonly idleTimeoutMs?: number | undefined;
}

/** The default `idleTimeoutMs`: the default session TTL, after which a paused holder has a successor. */
const IDLE_TIMEOUT_MS = 10_000;

/** PostgreSQL's error code for `idle_in_transaction_session_timeout`. */
const IDLE_TIMEOUT_CODE = "25P03";

/** The connections that have a transaction in progress. A second one would commit or roll back the first. */
const inTransaction = new WeakSet<SqlClient>();

/**
 * Runs `work` in a transaction, on a connection of the pool or on the given connection.
 *
 * Invariant: when this settles, the transaction is committed or rolled back, or its connection is broken. A
 * pool never gets back a connection that is broken or inside a transaction.
 */
export async function inSqlTransaction<Client extends SqlClient, Result>(
  database: SqlPool<Client> | Client,
  work: (client: Client) => Promise<Result>,
  { idleTimeoutMs = IDLE_TIMEOUT_MS }: GateOptions,
): Promise<Result> {
  const { client, giveBack } = await connectionOf(database);
  let broken: unknown;
  // pg emits `error` when the server ends the connection, which would crash a process that has no listener.
  const onError = (error: unknown): void => {
    broken ??= error;
  };
  client.on?.("error", onError);
  try {
    const limitMs = Number.isFinite(idleTimeoutMs) ? Math.ceil(idleTimeoutMs) : 0;
    // One message, so that the transaction is never open without its limit.
    await client.query(`BEGIN; SET LOCAL idle_in_transaction_session_timeout = ${limitMs}`);
    const result = await work(client);
    // After a failed statement, PostgreSQL responds to COMMIT with ROLLBACK instead of an error.
    if ((await client.query("COMMIT")).command !== "ROLLBACK") return result;
    throw new InvalidArgument(
      "fenceGate.transaction: PostgreSQL rolled the transaction back, because the work ignored a failed statement",
    );
  } catch (error) {
    await client.query("ROLLBACK").catch(onError);
    const cause = [error, broken].find((each) => propertyOf(each, "code") === IDLE_TIMEOUT_CODE);
    if (cause === undefined) throw error;
    throw new DeadlineExceeded(
      `fenceGate.transaction: PostgreSQL rolled the transaction back, because it was idle for ${duration(idleTimeoutMs)} (idleTimeoutMs)`,
      { cause },
    );
  } finally {
    // A broken connection emits another error when its socket closes.
    if (broken === undefined) client.off?.("error", onError);
    giveBack(broken !== undefined);
  }
}

async function connectionOf<Client extends SqlClient>(
  database: SqlPool<Client> | Client,
): Promise<{ readonly client: Client; readonly giveBack: (isBroken: boolean) => void }> {
  if (isPool(database)) {
    const client = await database.connect();
    return { client, giveBack: (isBroken) => client.release(isBroken) };
  }
  if (inTransaction.has(database)) {
    throw new InvalidArgument(
      "fenceGate.transaction: this connection already has a transaction in progress; pass a Pool instead",
    );
  }
  inTransaction.add(database);
  return { client: database, giveBack: () => inTransaction.delete(database) };
}

function isPool<Client extends SqlClient>(database: SqlPool<Client> | Client): database is SqlPool<Client> {
  return "totalCount" in database;
}
