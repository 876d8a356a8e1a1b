import type { Database } from "better-sqlite3";
import type { StateMeta } from "../../state-machine/state-image.ts";
import { createPrivately } from "../durable-file.ts";
import { CorruptData } from "../errors.ts";
import { NEW_FILE } from "../sqlite.ts";
import { openSqlite } from "../sqlite-driver.ts";
import { LargeValues } from "./large-values.ts";
import { MetaTable } from "./meta-table.ts";
import { PendingDeletions } from "./pending-deletions.ts";
import { formatOf, isReadableFormat } from "./state-tables.ts";
import { verifyState, withDamageDetection } from "./state-verification.ts";

/**
 * Copies a consistent snapshot of a state's rows into a new file, which has the same format and no free
 * pages. The copy is not synced. `checkWanted` is called for each row and may throw to abort. SQLite's
 * `VACUUM INTO` is not used because a stopping node could not interrupt it.
 * @throws CorruptData if a row is corrupt or missing, so that the problem is found at backup time rather than
 * at restore time.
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
    // Lets values be inserted while the rows that refer to them are iterated.
    db.unsafeMode(true);
    withDamageDetection(from, () => {
      db.prepare("ATTACH ? AS source").run(from);
      // A small cache is enough, since each page is used only once.
      db.exec("PRAGMA main.cache_size = 64; PRAGMA source.cache_size = 64; BEGIN");
      copyTables(db, from);
      let values: LargeValues | undefined;
      verifyState(db, from, checkWanted, (row) => {
        values ??= new LargeValues(db, from, "source");
        return values.copy(row);
      });
    });
    db.exec("COMMIT; DETACH source; PRAGMA journal_mode = WAL");
    return new MetaTable(db, to).read();
  } finally {
    db.close();
  }
}

/**
 * Copies the tables, skipping compacted changes and large values. Large values are copied later, during
 * verification.
 */
function copyTables(db: Database, from: string): void {
  const compacted = Float64Array.from([...new PendingDeletions(db, from, "source").batches()].flat()).sort();
  let at = 0;
  // Rows arrive in the order of their seqs.
  db.function("is_retained", (seq: number) => {
    while ((compacted[at] ?? seq) < seq) at += 1;
    return Number(compacted[at] !== seq);
  });
  const tables = db
    .prepare<[], { name: string; sql: string }>(
      "SELECT name, sql FROM source.sqlite_schema WHERE type = 'table'",
    )
    .all();
  for (const { sql } of tables) db.prepare(sql).run();
  for (const { name } of tables) {
    if (name === "large_value" || name === "pending_deletion") continue;
    const retained = name === "change" && compacted.length > 0 ? "AND is_retained(seq)" : "";
    db.prepare(
      `INSERT INTO main."${name}" SELECT * FROM source."${name}" WHERE is_wanted() ${retained}`,
    ).run();
  }
  const format = formatOf(db, "source");
  // The format was readable when the file was opened, and no checksum covers it.
  if (!isReadableFormat(format)) throw new CorruptData(`${from}: its format has changed to ${format}`);
  db.pragma(`main.user_version = ${format}`);
}
