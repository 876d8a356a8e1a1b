import type { Database } from "better-sqlite3";
import { CorruptData } from "../errors.ts";
import { hasTable } from "../sqlite.ts";

/** Releases up to 0.7.0 add this to the stored format while compacted changes wait to be deleted. */
export const OLD_DELETING_FLAG = 1_024;

/**
 * Gives a state file every table and column, in one transaction and in constant time. It checks the schema,
 * not the format: releases up to 0.7.0 add parts on first use, and read a file that has them all.
 */
export function migrateState(db: Database, laterTables: string, format: number): void {
  const sql = db.prepare<[], string>("SELECT sql FROM sqlite_schema WHERE name = 'change'").pluck().get();
  const hasUsers = sql?.includes("user TEXT") === true;
  const isCurrent = db.pragma("user_version", { simple: true }) === format;
  if (isCurrent && hasUsers && hasTable(db, "request_limits") && hasTable(db, "meta_extension")) return;
  db.unsafeMode(true);
  try {
    db.transaction(() => {
      db.exec(laterTables);
      db.pragma(`user_version = ${format}`);
      if (!hasUsers) addUsers(db);
    })();
  } finally {
    db.pragma("writable_schema = RESET");
    db.unsafeMode(false);
  }
}

/** ALTER TABLE would produce the same schema, but would first check every row, because the table is STRICT. */
function addUsers(db: Database): void {
  db.pragma("writable_schema = ON");
  const { changes } = db
    .prepare(
      `UPDATE sqlite_schema SET sql = substr(sql, 1, length(sql) - length(') STRICT')) || ? || ') STRICT'
       WHERE name = 'change' AND sql LIKE '%) STRICT'`,
    )
    .run(", user TEXT NOT NULL DEFAULT ''");
  if (changes !== 1) throw new CorruptData(`${db.name}: the table of changes has an unexpected schema`);
  db.pragma(`schema_version = ${Number(db.pragma("schema_version", { simple: true })) + 1}`);
}
