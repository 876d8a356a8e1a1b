import type Driver from "better-sqlite3";
import type { Database, Options } from "better-sqlite3";
import { loadSqlitePackage } from "./sqlite-package.ts";

let driver: typeof Driver | undefined;

/**
 * Settings for every connection. Without them, a write larger than SQLite's cache needs a temporary file
 * outside the data directory, which fails in a container with a read-only root and stops the node at every
 * start. And on macOS a sync would not flush the drive's cache, as Node.js's own syncs do.
 */
const EVERY_CONNECTION = "PRAGMA temp_store = MEMORY; PRAGMA fullfsync = ON";

/**
 * Opens a SQLite file.
 * @throws SqliteMissing before the file is touched, SqliteError when it cannot be opened.
 */
export function openSqlite(file: string, options: Options): Database {
  const Connection = sqliteDriver();
  const db = new Connection(file, options);
  db.exec(EVERY_CONNECTION);
  return db;
}

/**
 * Returns better-sqlite3, which the first call loads. Other modules import only its types.
 * @throws SqliteMissing
 */
export function sqliteDriver(): typeof Driver {
  driver ??= loadSqlitePackage();
  return driver;
}

/** Whether an error comes from SQLite. */
export function isSqliteError(error: unknown): error is InstanceType<typeof Driver.SqliteError> {
  return driver !== undefined && error instanceof driver.SqliteError;
}

/** Whether an error means that another connection has locked the file. */
export function isSqliteBusy(error: unknown): boolean {
  return isSqliteError(error) && error.code.startsWith("SQLITE_BUSY");
}
