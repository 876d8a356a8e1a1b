import type { Database } from "better-sqlite3";
import { createPrivately } from "./durable-file.ts";
import { CorruptData, UnusableDataDirectory } from "./errors.ts";
import { findOsError } from "./os-error.ts";
import { isSqliteError, openSqlite } from "./sqlite-driver.ts";

/**
 * Page size in bytes: entries of a few hundred bytes fill larger pages better, and a commit writes fewer of
 * them.
 */
const PAGE_SIZE_BYTES = 8192;
/** Settings that are fixed when a database file is created. */
export const NEW_FILE = `PRAGMA page_size = ${PAGE_SIZE_BYTES}; PRAGMA auto_vacuum = INCREMENTAL`;
/**
 * How long a statement waits for a lock of another process, such as a tool that looks at the file, in
 * milliseconds.
 */
const BUSY_TIMEOUT_MS = 5_000;

/**
 * Opens or creates a durable SQLite database, in WAL mode with an fsync at each commit. The better-sqlite3
 * default, synchronous=NORMAL, can lose commits on power loss.
 *
 * Also syncs the existing contents, which SQLite does not do on open. A previous process may have crashed
 * between writing and syncing the WAL, and callers will act on what they read.
 * @throws CorruptData if the file is corrupt or not a database; UnusableDataDirectory if another process has
 * locked it; SqliteMissing or SqliteError if it cannot be opened.
 */
export function openDatabase(file: string): Database {
  // Create the file with owner-only permissions. SQLite's auxiliary files inherit them.
  createPrivately(file);
  const db = connect(file);
  try {
    if (db.pragma("page_count", { simple: true }) === 0) db.exec(NEW_FILE);
    db.pragma("journal_mode = WAL");
    db.pragma("synchronous = FULL");
    checkpoint(db, file);
  } catch (error) {
    db.close();
    throw damageOf(file, error);
  }
  return db;
}

/** Opens a connection without configuring it further. */
export function connect(file: string, { fileMustExist = false } = {}): Database {
  return openSqlite(file, { timeout: BUSY_TIMEOUT_MS, fileMustExist });
}

/** Checkpoints the write-ahead log into the database file, syncing both. */
function checkpoint(db: Database, file: string): void {
  const busy = db.pragma("wal_checkpoint(TRUNCATE)", { simple: true });
  if (busy !== 0) throw new UnusableDataDirectory(`${file} is in use by another process`);
}

/**
 * Turns SQLite's error about a damaged file into CorruptData, or into a device error if a second check finds
 * no damage: SQLite reports a read that fails with EIO as corruption. Returns every other error as it is.
 */
export function damageOf(file: string, error: unknown): unknown {
  if (!isSqliteError(error)) return error;
  if (!/^SQLITE_(CORRUPT|NOTADB)/.test(error.code)) return error;
  if (error.code !== "SQLITE_NOTADB" && !isMalformed(file)) {
    return Object.assign(new Error(`EIO: i/o error, read '${file}'`), { code: "EIO" });
  }
  return new CorruptData(`${file} is damaged: ${error.message}`, { cause: error });
}

/**
 * Matches an integrity check's report of an unreadable page (SQLITE_IOERR_READ or SQLITE_IOERR_CORRUPTFS).
 */
const UNREADABLE_PAGE = /error code=(?:266|8458)\b|failed to get page/;

/**
 * Rereads the file up to the first corruption. This may be slow, which is acceptable since the caller has
 * already failed.
 */
function isMalformed(file: string): boolean {
  let db: Database | undefined;
  try {
    db = openSqlite(file, { readonly: true });
    const verdict = String(db.pragma("quick_check(1)", { simple: true }));
    return verdict !== "ok" && !UNREADABLE_PAGE.test(verdict);
  } catch (error) {
    return findOsError(error)?.kind !== "device";
  } finally {
    db?.close();
  }
}

export function hasTable(db: Database, name: string, schema = "main"): boolean {
  return db.prepare(`SELECT 1 FROM ${schema}.sqlite_schema WHERE name = ?`).get(name) !== undefined;
}
