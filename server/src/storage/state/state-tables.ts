import type { Database } from "better-sqlite3";
import { bounds } from "../../bounds.js";
import { storageBounds } from "../bounds.js";
import { UnusableDataDirectory } from "../errors.js";
import { connect, damageOf, openDatabase } from "../sqlite.js";

/** The base format of the tables and their records, used until a history ID is assigned. */
export const STATE_FORMAT = 4;
/**
 * Adds the history ID table. Used once an ID is assigned, which happens when all members support this format.
 */
export const HISTORY_ID_STATE_FORMAT = 5;
/**
 * Adds user names to the history. Used once a change records its user, which requires all members to support
 * this format.
 */
export const USERS_STATE_FORMAT = 6;
/**
 * Adds session secrets and member placement (such as zone and leader priority). Used once the first such
 * record is written, after all members support this format.
 */
export const SECRETS_STATE_FORMAT = 7;
/**
 * Adds negative lease IDs and those above 2^53, shared leases, session client descriptions, request limits
 * and alarms. Used once any of these is stored, which requires all members to support this format.
 */
export const LEVEL_13_STATE_FORMAT = 8;
/** Adds the table of large values. Used once all members read this format. */
export const LARGE_VALUES_STATE_FORMAT = 9;
/** Adds the feature level to the records of members. Used from feature level 14 on. */
export const LEVEL_14_STATE_FORMAT = 10;
/**
 * Added to the stored format while compacted changes wait to be deleted. A version that does not know about
 * them then rejects the file as too new, instead of as damaged.
 */
const DELETING = 1_024;

/**
 * Commits are not synced. Checkpoints make them durable, and automatic checkpoints are disabled. The
 * operating system caches the file, so SQLite's own cache is small.
 */
const SETTINGS = `PRAGMA synchronous = NORMAL; PRAGMA wal_autocheckpoint = 0;
  PRAGMA journal_size_limit = ${bounds.stateLogBytesKept}; PRAGMA cache_size = ${-storageBounds.sqliteCacheBytes / 1_024}`;

/**
 * Opens the state in `file`, creating an empty one when there is none.
 * @throws UnusableDataDirectory when it was written in another format.
 */
export function openStateDatabase(file: string): Database {
  const db = openDatabase(file);
  try {
    db.exec(SETTINGS);
    prepareTables(db, file);
    return db;
  } catch (error) {
    db.close();
    throw damageOf(file, error);
  }
}

/** Opens another connection to a state file that this process has opened before. */
export function connectWriter(file: string): Database {
  return connect(file, { fileMustExist: true }).exec(SETTINGS);
}

/**
 * Returns a SQL expression that reads a column as a `LeaseId`. Writes need no conversion, because SQLite
 * converts a decimal string to an integer.
 */
export function leaseIdIn(column: string): string {
  return `iif(${column} BETWEEN 0 AND ${Number.MAX_SAFE_INTEGER}, ${column}, CAST(${column} AS TEXT))`;
}

/**
 * Creates the tables if there are none.
 * @throws UnusableDataDirectory when they are of another format.
 */
export function prepareTables(db: Database, file: string): void {
  const tables = db
    .prepare<[], number>("SELECT count(*) FROM sqlite_schema WHERE name = 'meta'")
    .pluck()
    .get();
  if (tables === 0) {
    db.transaction(() => {
      db.exec(`
        CREATE TABLE change (
          seq INTEGER PRIMARY KEY, revision INTEGER NOT NULL, key BLOB NOT NULL, put INTEGER NOT NULL, value BLOB,
          create_revision INTEGER NOT NULL, version INTEGER NOT NULL, lease INTEGER NOT NULL,
          checksum INTEGER NOT NULL) STRICT;
        CREATE TABLE lease (
          id INTEGER PRIMARY KEY, record BLOB NOT NULL, checksum INTEGER NOT NULL) STRICT;
        CREATE TABLE member (id INTEGER PRIMARY KEY, record BLOB NOT NULL) STRICT;
        CREATE TABLE meta (
          id INTEGER PRIMARY KEY CHECK (id = 0), applied_index INTEGER NOT NULL,
          applied_term INTEGER NOT NULL, revision INTEGER NOT NULL, compacted_revision INTEGER NOT NULL,
          last_seq INTEGER NOT NULL, next_lease_id INTEGER NOT NULL,
          configuration_index INTEGER NOT NULL, configuration BLOB NOT NULL, hash TEXT NOT NULL,
          checksum INTEGER NOT NULL) STRICT;
        CREATE TABLE quota (
          key BLOB PRIMARY KEY, keys_max INTEGER NOT NULL, bytes_max INTEGER NOT NULL) STRICT, WITHOUT ROWID;
        CREATE TABLE limits (
          id INTEGER PRIMARY KEY CHECK (id = 0), space_bytes_max INTEGER NOT NULL,
          session_result_bytes_max INTEGER NOT NULL) STRICT;
        PRAGMA user_version = ${STATE_FORMAT};
      `);
    })();
  }
  const format = formatOf(db);
  if (format < STATE_FORMAT || format > LEVEL_14_STATE_FORMAT) {
    throw new UnusableDataDirectory(
      `${file} has state format ${format}, but this version of Quorate reads formats ${STATE_FORMAT} to ${LEVEL_14_STATE_FORMAT}: use the version that wrote it`,
    );
  }
}

/** Returns the format version of a state file. */
export function formatOf(db: Database, schema = "main"): number {
  return versionOf(db, schema) & ~DELETING;
}

function versionOf(db: Database, schema = "main"): number {
  return Number(db.pragma(`${schema}.user_version`, { simple: true }));
}

/**
 * Records whether any compacted changes are awaiting deletion. Call it in the transaction that adds or
 * deletes them.
 */
export function markDeleting(db: Database, isDeleting: boolean): void {
  db.pragma(`user_version = ${formatOf(db) | (isDeleting ? DELETING : 0)}`);
}

const historyTable = `
  CREATE TABLE IF NOT EXISTS history (id INTEGER PRIMARY KEY CHECK (id = 0), history_id TEXT NOT NULL) STRICT;
`;

/** Writes the history ID within its delta's transaction, so that the format is raised atomically with it. */
export function addHistoryId(db: Database, id: string): void {
  db.exec(historyTable);
  raiseFormat(db, HISTORY_ID_STATE_FORMAT);
  db.prepare<[string]>("INSERT OR REPLACE INTO history VALUES (0, ?)").run(id);
}

const usersColumn = "user TEXT NOT NULL DEFAULT ''";

/**
 * Adds the user column to the change table in constant time. ALTER TABLE would produce the same schema, but
 * would first scan and check every row, because the table is STRICT.
 */
export function addUsers(db: Database): void {
  db.unsafeMode(true);
  try {
    db.transaction(() => {
      db.exec(historyTable);
      db.pragma("writable_schema = ON");
      const { changes } = db
        .prepare(
          `UPDATE sqlite_schema SET sql = substr(sql, 1, length(sql) - length(') STRICT')) || ? || ') STRICT'
           WHERE name = 'change' AND sql LIKE '%) STRICT'`,
        )
        .run(`, ${usersColumn}`);
      if (changes !== 1) throw new Error("the table of changes has an unexpected schema");
      db.pragma(`schema_version = ${Number(db.pragma("schema_version", { simple: true })) + 1}`);
      raiseFormat(db, USERS_STATE_FORMAT);
    })();
  } finally {
    db.pragma("writable_schema = RESET");
    db.unsafeMode(false);
  }
}

/**
 * Raises the format within a delta's transaction. An older version would otherwise skip the unknown fields
 * and report the state as corrupt.
 */
export function addSecrets(db: Database): void {
  if (formatOf(db) >= SECRETS_STATE_FORMAT) return;
  db.exec(historyTable);
  raiseFormat(db, SECRETS_STATE_FORMAT);
}

/**
 * Raises the format within a delta's transaction. An older version would otherwise round large lease IDs or
 * miss limits, and report the state as corrupt.
 */
export function raiseToLevel13(db: Database): void {
  if (formatOf(db) >= LEVEL_13_STATE_FORMAT) return;
  db.exec(historyTable);
  raiseFormat(db, LEVEL_13_STATE_FORMAT);
}

/** Adds the table of large values, unless the file has it. */
export function addLargeValues(db: Database): void {
  if (formatOf(db) >= LARGE_VALUES_STATE_FORMAT) return;
  db.transaction(() => {
    db.exec(historyTable);
    db.exec("CREATE TABLE large_value (seq INTEGER PRIMARY KEY, bytes BLOB NOT NULL) STRICT");
    raiseFormat(db, LARGE_VALUES_STATE_FORMAT);
  })();
}

/**
 * Raises the format of a file that already has the large-value table. An older version would otherwise skip
 * the recorded feature level and report the state as corrupt.
 */
export function raiseToLevel14(db: Database): void {
  raiseFormat(db, LEVEL_14_STATE_FORMAT);
}

function raiseFormat(db: Database, format: number): void {
  if (formatOf(db) < format) db.pragma(`user_version = ${format | (versionOf(db) & DELETING)}`);
}
