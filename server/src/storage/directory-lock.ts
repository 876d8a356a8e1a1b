import { dirname } from "node:path";
import DatabaseConstructor from "better-sqlite3";
import { createPrivately } from "./durable-file.js";
import { UnusableDataDirectory } from "./errors.js";
import { openSqlite } from "./sqlite-driver.js";

/** Keeps other processes from using a data directory. */
export interface DirectoryLock {
  release(): void;
}

/**
 * Keeps every other process out for as long as this one lives: two nodes on one log would vote twice. It is
 * SQLite's lock on an empty file, since Node.js has no API for file locks; the system releases it when the
 * process ends.
 * @throws UnusableDataDirectory when another process has it.
 */
export function lockDirectory(file: string): DirectoryLock {
  createPrivately(file);
  const db = openSqlite(file, { timeout: 0 });
  try {
    db.exec("BEGIN EXCLUSIVE");
  } catch (cause) {
    db.close();
    if (cause instanceof DatabaseConstructor.SqliteError && cause.code.startsWith("SQLITE_BUSY")) {
      throw new UnusableDataDirectory(
        `${dirname(file)} is in use by another process, which has ${file} locked: \`fuser ${file}\` shows it. Stop that process, or use another --data-dir`,
        { cause },
      );
    }
    throw cause;
  }
  return { release: () => db.close() };
}
