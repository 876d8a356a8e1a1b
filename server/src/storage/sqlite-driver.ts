import DatabaseConstructor, { type Database, type Options } from "better-sqlite3";
import { SqliteMissing } from "./errors.js";

let isLoaded = false;

/**
 * Every connection must run this. A write larger than SQLite's cache would else need a temporary file
 * outside the data directory, which a container with a read-only root has no place for: the node would end,
 * and again at each start. And on macOS a sync would leave data in the cache of the drive; Node.js itself
 * syncs files to the end there.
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

/**
 * Loads the driver with a database in memory: otherwise the first file to be opened would seem to be at
 * fault.
 */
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
