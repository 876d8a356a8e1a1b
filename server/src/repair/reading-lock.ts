import { accessSync, constants, existsSync, statSync } from "node:fs";
import { join } from "node:path";
import DatabaseConstructor from "better-sqlite3";
import { UnusableDataDirectory } from "../storage/errors.js";
import { openSqlite } from "../storage/sqlite-driver.js";

/** Keeps a node from starting on a directory while it is read. */
export interface ReadingLock extends Disposable {
  /** Whether a process already uses the directory: then there is no lock, and its files may change. */
  readonly inUse: boolean;
}

/**
 * Takes a shared lock where a node takes an exclusive one. This writes nothing, so it works on a disk that is
 * mounted read-only, and several may read at once. Without a lock file, no node ever ran there.
 * @throws UnusableDataDirectory if it is no directory, or may not be read: it would look like an empty one.
 */
export function lockForReading(path: string): ReadingLock {
  checkReadable(path);
  const file = join(path, "lock");
  if (!existsSync(file)) return { inUse: false, [Symbol.dispose]: () => undefined };
  const db = openSqlite(file, { readonly: true, fileMustExist: true, timeout: 0 });
  try {
    // The lock is taken by the first read, and held as long as its transaction.
    db.exec("BEGIN; SELECT count(*) FROM sqlite_schema");
  } catch (error) {
    db.close();
    if (!(error instanceof DatabaseConstructor.SqliteError) || !error.code.startsWith("SQLITE_BUSY"))
      throw error;
    return { inUse: true, [Symbol.dispose]: () => undefined };
  }
  return { inUse: false, [Symbol.dispose]: () => void db.close() };
}

function checkReadable(path: string): void {
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) {
    throw new UnusableDataDirectory(`${path} is not a directory: pass the node's --data-dir`);
  }
  try {
    accessSync(path, constants.R_OK | constants.X_OK);
  } catch (cause) {
    throw new UnusableDataDirectory(`${path} is not readable by this user: run this as its owner`, { cause });
  }
}
