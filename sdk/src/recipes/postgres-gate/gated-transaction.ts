import { duration } from "../../errors/duration.ts";
import { propertyOf } from "../../errors/property.ts";
import { Closed, DeadlineExceeded, InvalidArgument, OutcomeUnknown } from "../../errors/quorate-error.ts";
import { abortWith } from "../../process/abort-listeners.ts";
import { lazyAbortController } from "../../process/lazy-abort-controller.ts";
import { unlessAborted, untilDeadline } from "../../process/timeout.ts";
import { GuardedConnection } from "./guarded-connection.ts";
import { requireIdle, reserve, type SqlClient, type SqlPool } from "./sql-connection.ts";

/** Options of `fenceGate.transaction`. */
export interface GateOptions {
  /**
   * Milliseconds that may pass between two statements before PostgreSQL rolls the transaction back and closes
   * its connection. It limits how long a paused holder blocks its successor. After an error, the gate also
   * closes a connection that has not rolled back in this time, or in one second if that is longer. Default
   * 10,000.
   */
  readonly idleTimeoutMs?: number | undefined;
}

/** The default `idleTimeoutMs`: the default session TTL, after which a paused holder has a successor. */
const IDLE_TIMEOUT_MS = 10_000;

/** PostgreSQL's error code for `idle_in_transaction_session_timeout`. */
const IDLE_TIMEOUT_CODE = "25P03";

/**
 * How long a COMMIT or ROLLBACK may take after the loss of the lock, in milliseconds, before the connection
 * is closed. A ROLLBACK waits behind the work's running statement, which may never finish.
 */
const END_GRACE_MS = 1_000;

/** Whether each connection needs `CHECK_CONNECTION`, which takes a round trip to find out. */
const needsCheck = new WeakMap<SqlClient, boolean>();

/** Makes PostgreSQL notice a closed connection during a statement, and release the gate's row. */
const CHECK_CONNECTION = `SET LOCAL client_connection_check_interval = ${END_GRACE_MS}`;

/** The setting exists since version 14, and is an error on some operating systems. */
const NEEDS_CHECK = `SELECT 1 AS needed WHERE current_setting('client_connection_check_interval', true) = '0'
  AND version() ~ 'linux'`;

/**
 * Runs `work` in a transaction, on a connection of the pool or on the given connection. It rolls back without
 * waiting for the work when `lost` is aborted or the connection fails.
 *
 * Invariant: when this settles, the transaction is committed or rolled back, or its connection is closed. A
 * pool never gets back a connection that is broken or inside a transaction.
 */
export async function inSqlTransaction<Client extends SqlClient, Result>(
  database: SqlPool<Client> | Client,
  work: (client: Client) => Promise<Result>,
  lost: AbortSignal,
  { idleTimeoutMs = IDLE_TIMEOUT_MS }: GateOptions,
): Promise<Result> {
  const { client, giveBack } = await reserve(database, lost);
  const ended = lazyAbortController(() => lost.aborted);
  const forget = abortWith(ended, [lost]);
  const end = (): void =>
    ended.abort(new Closed("fenceGate.transaction: the transaction has ended; await all of its statements"));
  const step = <T>(running: Promise<T>): Promise<T> => unlessAborted(running, ended.signal);
  let broken: unknown;
  let onBroken = (): void => undefined;
  // pg emits `error` when the server ends the connection, which would crash a process that has no listener.
  const onError = (error: unknown): void => {
    broken ??= error;
    ended.abort(error);
    onBroken();
  };
  client.on?.("error", onError);
  const limitMs = Number.isFinite(idleTimeoutMs) ? Math.ceil(idleTimeoutMs) : 0;
  const setLimit = `SET LOCAL idle_in_transaction_session_timeout = ${limitMs}`;
  // A ROLLBACK waits behind an open cursor for ever, and PostgreSQL does not count that as idle time.
  const rollBack = async (statements: string): Promise<unknown> => {
    const late = (): DeadlineExceeded => new DeadlineExceeded("no response to ROLLBACK");
    const response = withGrace(client.query(statements), lost);
    return untilDeadline(response, Math.max(idleTimeoutMs, END_GRACE_MS), late).catch(onError);
  };
  let hasBegun = false;
  let working: Promise<Result> | undefined;
  try {
    await step(requireIdle(client));
    if (!needsCheck.has(client))
      needsCheck.set(client, Boolean(propertyOf((await step(client.query(NEEDS_CHECK))).rows[0], "needed")));
    hasBegun = true;
    // One message, so that the transaction is never open without its limit.
    await step(client.query(`BEGIN; ${setLimit}; ${needsCheck.get(client) ? CHECK_CONNECTION : ""}`));
    const guarded = new GuardedConnection(client, ended);
    working = work(guarded.handle).finally(() => {
      working = undefined;
    });
    const result = await step(working);
    await step(guarded.finished());
    ended.signal.throwIfAborted();
    end();
    await commit(client, lost);
    return result;
  } catch (error) {
    end();
    if (working !== undefined && client === database) {
      // The work can bypass its handle on the caller's own connection. After a plain ROLLBACK, PostgreSQL
      // would commit each of its remaining statements.
      const stopped = new Promise<void>((resolve) => {
        onBroken = resolve;
        working?.then(onBroken, onBroken);
      });
      await rollBack(`ROLLBACK; BEGIN READ ONLY; ${setLimit}`);
      await stopped;
    }
    if (hasBegun) await rollBack("ROLLBACK");
    const cause = [error, broken].find((each) => propertyOf(each, "code") === IDLE_TIMEOUT_CODE);
    if (cause === undefined) throw error;
    throw new DeadlineExceeded(
      `fenceGate.transaction: PostgreSQL rolled the transaction back, because it was idle for ${duration(idleTimeoutMs)} (idleTimeoutMs)`,
      { cause },
    );
  } finally {
    forget();
    // A broken connection emits another error when its socket closes, so it keeps the listener.
    if (broken !== undefined) giveBack("unusable");
    else {
      client.off?.("error", onError);
      giveBack(hasBegun ? "idle" : "busy");
    }
  }
}

async function commit(client: SqlClient, lost: AbortSignal): Promise<void> {
  const { command } = await withGrace(client.query("COMMIT"), lost).catch((cause: unknown) => {
    // An error of the server means a rollback, except for a failed connection (08) or a shutdown (57P).
    const code = String(propertyOf(cause, "code"));
    if (propertyOf(cause, "severity") !== undefined && !/^(?:08|57P)/.test(code)) throw cause;
    const message =
      "fenceGate.transaction: COMMIT got no response; check whether the transaction was applied";
    throw new OutcomeUnknown(message, { cause });
  });
  // After a failed statement, PostgreSQL responds to COMMIT with ROLLBACK instead of an error.
  if (command !== "ROLLBACK") return;
  throw new InvalidArgument(
    "fenceGate.transaction: PostgreSQL rolled the transaction back, because the work ignored a failed statement",
  );
}

/** Waits for a response while the lock is held, and for `END_GRACE_MS` after its loss. */
function withGrace<T>(response: Promise<T>, lost: AbortSignal): Promise<T> {
  const late = (): DeadlineExceeded => new DeadlineExceeded("no response after the lock was lost");
  return unlessAborted(response, lost).catch(() => untilDeadline(response, END_GRACE_MS, late));
}
