import type { Database } from "better-sqlite3";
import type { Inventory, StateMeta } from "../../state-machine/state-image.ts";
import { checksumOf } from "../checksum.ts";
import { CorruptData } from "../errors.ts";
import { hasTable } from "../sqlite.ts";

type Indexed = Inventory & Pick<StateMeta, "appliedIndex">;

/**
 * Writes the inventory (expected row counts and settings hash) in its delta's transaction. Older versions
 * ignore this table.
 */
export function writeInventory(db: Database, inventory: Inventory, { appliedIndex }: StateMeta): void {
  db.exec(`CREATE TABLE IF NOT EXISTS inventory (
    id INTEGER PRIMARY KEY CHECK (id = 0), applied_index INTEGER NOT NULL, changes INTEGER NOT NULL,
    leases INTEGER NOT NULL, settings_hash TEXT NOT NULL, checksum INTEGER NOT NULL) STRICT`);
  const row = { ...inventory, appliedIndex };
  db.prepare(
    "INSERT OR REPLACE INTO inventory VALUES (0, @appliedIndex, @changes, @leases, @settingsHash, @checksum)",
  ).run({ ...row, checksum: inventoryChecksum(row) });
}

/**
 * Reads the expected row counts and settings hash for this metadata; undefined if an older version wrote the
 * last delta.
 * @throws CorruptData if the row is corrupt, or the metadata is missing.
 */
export function readInventory(
  db: Database,
  file: string,
  meta: StateMeta | undefined,
): Inventory | undefined {
  if (!hasTable(db, "inventory")) return undefined;
  if (meta === undefined) throw new CorruptData(`${file}: the state's metadata is missing`);
  const row = db
    .prepare<[], Indexed & { checksum: number }>(
      "SELECT applied_index AS appliedIndex, changes, leases, settings_hash AS settingsHash, checksum FROM inventory",
    )
    .get();
  if (row === undefined || inventoryChecksum(row) !== row.checksum) {
    throw new CorruptData(`${file}: the state's inventory does not match its checksum`);
  }
  return row.appliedIndex === meta.appliedIndex ? row : undefined;
}

function inventoryChecksum({ appliedIndex, changes, leases, settingsHash }: Indexed): number {
  return checksumOf([appliedIndex, changes, leases], Buffer.from(settingsHash));
}
