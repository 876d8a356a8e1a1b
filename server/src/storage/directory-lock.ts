import { dirname } from "node:path";
import { createPrivately } from "./durable-file.js";
import { UnusableDataDirectory } from "./errors.js";
import { isSqliteBusy, openSqlite } from "./sqlite-driver.js";

/** Keeps other processes from using a data directory. */
export interface DirectoryLock {
  release(): void;
}

/**
 * Locks the data directory against other processes, because two nodes sharing a log could vote twice. Node.js
 * has no file locking API, so this uses SQLite's lock on an empty file. The system releases it when the
 * process exits.
 * @throws UnusableDataDirectory if another process holds the lock.
 */
export function lockDirectory(file: string): DirectoryLock {
  createPrivately(file);
  const db = openSqlite(file, { timeout: 0 });
  try {
    db.exec("BEGIN EXCLUSIVE");
  } catch (cause) {
    db.close();
    if (isSqliteBusy(cause)) {
      throw new UnusableDataDirectory(
        `${dirname(file)} is in use by another process, which has ${file} locked: \`fuser ${file}\` shows it. Stop that process, or use another --data-dir`,
        { cause },
      );
    }
    throw cause;
  }
  return { release: () => db.close() };
}
