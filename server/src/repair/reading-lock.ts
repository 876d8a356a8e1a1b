import { accessSync, constants, existsSync, statSync } from "node:fs";
import { join } from "node:path";
import { UnusableDataDirectory } from "../storage/errors.ts";
import { isSqliteBusy, openSqlite } from "../storage/sqlite-driver.ts";

/** Keeps a node from starting on a directory while it is read. */
export interface ReadingLock extends Disposable {
  /** Whether another process is using the directory. If so, no lock is held and the files may change. */
  readonly inUse: boolean;
}

/**
 * Takes a shared lock on the file that a node locks exclusively. Nothing is written, so this works on a
 * read-only mount and with concurrent readers. A missing lock file means that no node has used the directory.
 * @throws UnusableDataDirectory if the path is not a readable directory, which would otherwise look empty.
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
    if (!isSqliteBusy(error)) throw error;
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
