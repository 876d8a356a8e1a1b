import type { Database } from "better-sqlite3";
import type { StateMeta } from "../../state-machine/state-image.js";
import { createPrivately } from "../durable-file.js";
import { NEW_FILE } from "../sqlite.js";
import { openSqlite } from "../sqlite-driver.js";
import { ChangeTable } from "./change-table.js";
import { MetaTable } from "./meta-table.js";

/**
 * Copies the rows of a state, as of one transaction, into a new file: so the copy has no free pages, and has
 * the same format. It is not synced. `checkWanted` is called for each row and may throw, which is why this is
 * not SQLite's `VACUUM INTO`: a stopping node could not interrupt that.
 * @throws CorruptData when a change or value is damaged: a backup must not fail only when it is restored.
 */
export function copyState(
  from: string,
  to: string,
  checkWanted: () => void = () => undefined,
): StateMeta | undefined {
  createPrivately(to);
  const db = openSqlite(to, {});
  try {
    db.exec(`${NEW_FILE}; PRAGMA synchronous = OFF; PRAGMA journal_mode = MEMORY`);
    db.function("is_wanted", () => {
      checkWanted();
      return 1;
    });
    db.prepare("ATTACH ? AS source").run(from);
    // Each page is used once.
    db.exec("PRAGMA main.cache_size = 64; PRAGMA source.cache_size = 64");
    db.transaction(() => copyTables(db))();
    db.exec("DETACH source; PRAGMA journal_mode = WAL");
    new ChangeTable(db, from).verifyAll(checkWanted);
    return new MetaTable(db, to).read();
  } finally {
    db.close();
  }
}

function copyTables(db: Database): void {
  const tables = db
    .prepare<[], { name: string; sql: string }>(
      "SELECT name, sql FROM source.sqlite_schema WHERE type = 'table'",
    )
    .all();
  for (const { sql } of tables) db.prepare(sql).run();
  for (const { name } of tables) {
    db.prepare(`INSERT INTO main."${name}" SELECT * FROM source."${name}" WHERE is_wanted()`).run();
  }
  db.pragma(`main.user_version = ${Number(db.pragma("source.user_version", { simple: true }))}`);
}
