import DatabaseConstructor, { type Database, type Options } from "better-sqlite3";
import { SqliteMissing } from "./errors.js";

let isLoaded = false;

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
  loadDriver();
  const db = new DatabaseConstructor(file, options);
  db.exec(EVERY_CONNECTION);
  return db;
}

/** Loads the driver by opening an in-memory database, so that a load failure is not blamed on a data file. */
function loadDriver(): void {
  if (isLoaded) return;
  try {
    new DatabaseConstructor(":memory:").close();
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message.replace(/\s*\n\s*/g, " ") : String(cause);
    throw new SqliteMissing(
      `better-sqlite3 cannot be loaded by Node.js ${process.version} (${reason}). It is compiled for one major version of Node.js, when it is installed: run \`npm rebuild better-sqlite3\` where Quorate is installed. The data directory is unchanged`,
      { cause },
    );
  }
  isLoaded = true;
}
