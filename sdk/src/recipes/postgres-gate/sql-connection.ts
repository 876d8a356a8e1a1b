import { propertyOf } from "../../errors/property.js";
import { InvalidArgument } from "../../errors/quorate-error.js";
import { processWide } from "../../process/process-wide.js";
import { unlessAborted } from "../../process/timeout.js";
import { warn } from "../../process/warning.js";

/** A connection to PostgreSQL, such as a `Client` or `PoolClient` of the package pg. */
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

/** Whether the process has warned of an object that may hide a pool. */
const unknownDatabase = processWide("gated-unknown-database", { isReported: false });

/** Whether each object has ever used two connections. A busy pool does not always do that. */
const hiddenPools = processWide("gated-hidden-pools", new WeakMap<SqlClient, boolean>());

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
  if (!isConnection(database) && !reserved.has(database))
    await unlessAborted(rejectHiddenPool(database), signal);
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
 * Rejects an object that runs concurrent statements on different connections: its BEGIN would capture other
 * callers' statements. A pool with one free connection looks like a connection, so the others get a warning.
 * The object's `pool` is no substitute: the object may be bound to one of its connections.
 */
async function rejectHiddenPool(database: SqlClient): Promise<void> {
  const backend = async (): Promise<unknown> =>
    propertyOf((await database.query("SELECT pg_backend_pid() AS pid")).rows[0], "pid");
  // An object that connects on first use would open a connection for each of two concurrent statements.
  if (!hiddenPools.has(database)) await backend();
  const [first, second] = await Promise.all([backend(), backend()]);
  const advice =
    "pass the Pool itself, or a Client that nothing else uses. If it wraps one Client, perhaps behind PgBouncer, give it that Client's getTransactionStatus";
  hiddenPools.set(database, hiddenPools.get(database) || first !== second);
  if (hiddenPools.get(database)) {
    throw new InvalidArgument(
      `fenceGate.transaction: database: this object uses several connections; ${advice}`,
    );
  }
  if (unknownDatabase.isReported) return;
  unknownDatabase.isReported = true;
  warn(
    "QUORATE_GATE_CONNECTION_UNKNOWN",
    `fenceGate.transaction: database is neither a Pool nor a Client of pg. If it wraps a pool or a shared connection, other requests' writes can be lost, even confirmed ones, when the gate rolls back; ${advice}`,
  );
}

/** Older versions of pg have no transaction status. */
function isConnection(database: SqlClient): boolean {
  return "getTransactionStatus" in database || "connectionParameters" in database;
}

function isPool<Client extends SqlClient>(database: SqlPool<Client> | Client): database is SqlPool<Client> {
  return "totalCount" in database;
}
