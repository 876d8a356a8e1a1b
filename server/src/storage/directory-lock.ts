import { dirname } from "node:path";
import type { Database } from "better-sqlite3";
import { createPrivately } from "./durable-file.ts";
import { UnusableDataDirectory } from "./errors.ts";
import { FilePresence } from "./file-presence.ts";
import type { Restorable } from "./kept-file.ts";
import { isSqliteBusy, openSqlite } from "./sqlite-driver.ts";

/** Keeps other processes from using a data directory. */
export interface DirectoryLock extends Restorable {
  release(): void;
}

/**
 * Locks the data directory against other processes, because two nodes sharing a log could vote twice. Node.js
 * has no file locking API, so this uses SQLite's lock on an empty file. The system releases it when the
 * process exits.
 * @throws UnusableDataDirectory if another process holds the lock.
 */
export function lockDirectory(file: string): DirectoryLock {
  let held = acquire(file);
  return {
    path: file,
    // Another process would create a new file, and lock that.
    restore: () => {
      if (held.presence.check() === "intact") return false;
      const former = held;
      held = acquire(file);
      former.db.close();
      return true;
    },
    release: () => held.db.close(),
  };
}

function acquire(file: string): { readonly db: Database; readonly presence: FilePresence } {
  createPrivately(file);
  const db = openSqlite(file, { timeout: 0 });
  try {
    db.exec("BEGIN EXCLUSIVE");
    return { db, presence: new FilePresence(file) };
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
}
