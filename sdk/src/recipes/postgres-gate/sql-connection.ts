import { propertyOf } from "../../errors/property.ts";
import { InvalidArgument } from "../../errors/quorate-error.ts";
import { processWide } from "../../process/process-wide.ts";
import { unlessAborted } from "../../process/timeout.ts";

/** A connection to PostgreSQL, such as a `PoolClient` of the package pg. */
export interface SqlClient {
  /** Executes a statement. */
  query(text: string, values?: unknown[]): Promise<{ readonly rows: unknown[]; readonly command?: string }>;
  /** Adds a listener for the loss of the connection. */
  on?(event: "error", listener: (error: Error) => void): unknown;
  /** Removes that listener. */
  off?(event: "error", listener: (error: Error) => void): unknown;
  /** Returns "I" if the connection is outside a transaction. */
  getTransactionStatus?(): string | null;
  /** Closes the connection. */
  end?(): unknown;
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

/** A connection that one gate uses. */
interface Reserved<Client> {
  readonly client: Client;
  /** Ends the use. `unusable` closes the connection; `busy` closes it only if it belongs to the pool. */
  giveBack(state: "idle" | "busy" | "unusable"): void;
}

const reserved = processWide("gated-connections", new WeakSet<SqlClient>());

/** Takes a connection from the pool, or reserves the given one. Stops waiting when `signal` is aborted. */
export async function reserve<Client extends SqlClient>(
  database: SqlPool<Client> | Client,
  signal: AbortSignal,
): Promise<Reserved<Client>> {
  signal.throwIfAborted();
  if (isPool(database)) {
    const connecting = database.connect();
    const client = await unlessAborted(connecting, signal).catch((error: unknown) => {
      connecting.then((late) => late.release()).catch(() => undefined);
      throw error;
    });
    return { client, giveBack: (state) => client.release(state !== "idle") };
  }
  if (reserved.has(database)) throw busyError();
  reserved.add(database);
  return {
    client: database,
    giveBack(state) {
      reserved.delete(database);
      if (state === "unusable") Promise.resolve(database.end?.()).catch(() => undefined);
    },
  };
}

/** Rejects if the connection is inside a transaction, which the gate would commit or roll back. */
export async function requireIdle(client: SqlClient): Promise<void> {
  if (client.getTransactionStatus?.() === "I") return;
  // Older versions of pg have no status, and it lags after an error. The two times are equal only during the
  // first message of a transaction. A boolean would depend on the application's type parsers.
  const { rows } = await client.query("SELECT 1 AS busy WHERE now() <> statement_timestamp()");
  if (propertyOf(rows[0], "busy")) throw busyError();
}

function busyError(): InvalidArgument {
  return new InvalidArgument(
    "fenceGate.transaction: this connection already has a transaction in progress; instead of nesting calls, pass all locks to one, and for concurrent calls pass a Pool",
  );
}

/**
 * Whether an object is a pool, or a connection that was taken from one. Any other, even a `Client`, may be
 * shared with other callers, whose statements the gate's rollback would undo.
 */
export function isPoolOrConnection(database: unknown): boolean {
  const hasMethod = (name: string): boolean => typeof propertyOf(database, name) === "function";
  if (propertyOf(database, "totalCount") !== undefined) return hasMethod("connect");
  // Older versions of pg have no transaction status.
  const isConnection =
    hasMethod("getTransactionStatus") || propertyOf(database, "connectionParameters") !== undefined;
  return isConnection && hasMethod("query") && hasMethod("release");
}

function isPool<Client extends SqlClient>(database: SqlPool<Client> | Client): database is SqlPool<Client> {
  return "totalCount" in database;
}
