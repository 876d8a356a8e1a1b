import { closeSync, mkdtempSync, openSync, rmSync, writeFileSync, writeSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { SnapshotReader } from "#common/backup/snapshot-file";
import { CorruptData } from "../storage/errors.ts";
import { checkFreeSpace } from "../storage/free-space.ts";
import { connect } from "../storage/sqlite.ts";
import { readInventory } from "../storage/state/inventory-table.ts";
import { MetaTable } from "../storage/state/meta-table.ts";
import { prepareTables } from "../storage/state/state-tables.ts";
import { verifyState, withDamageDetection } from "../storage/state/state-verification.ts";

/** The offset and values of the two bytes in SQLite's header that mean "no write-ahead log". */
const FILE_VERSIONS_AT = 18;
const WITHOUT_WAL = Uint8Array.of(1, 1);

/**
 * Verifies every row of the state in a snapshot, without loading it. Returns false if the version that saved it
 * did not record which rows to expect, so that only a restore can tell whether any are missing.
 *
 * Invariant: the temporary copy has lost its name before it has any contents, so it disappears however the
 * process ends. SQLite can then create no journal beside it.
 * @throws InvalidSnapshot, CorruptData; NotEnoughSpace or an operating system error for the temporary copy.
 */
export async function verifySnapshot(from: string, pieces: AsyncIterable<Uint8Array>): Promise<boolean> {
  using opened = new DisposableStack();
  const folder = mkdtempSync(join(tmpdir(), "quorate-verify-"));
  const removeFolder = (): void => rmSync(folder, { recursive: true, force: true });
  opened.defer(removeFolder);
  const file = join(folder, "state.db");
  const descriptor = opened.adopt(openSync(file, "wx", 0o600), closeSync);
  const db = opened.adopt(connect(file), (connection) => connection.close());
  removeFolder();

  const reader = new SnapshotReader();
  for await (const piece of pieces) {
    const before = reader.header;
    const state = reader.add(piece);
    if (reader.header !== before)
      checkFreeSpace(tmpdir(), "a copy of the state", reader.header?.stateBytes ?? 0);
    writeFileSync(descriptor, state);
  }
  reader.end();
  writeSync(descriptor, WITHOUT_WAL, 0, WITHOUT_WAL.length, FILE_VERSIONS_AT);

  const meta = withDamageDetection(from, () => {
    db.exec("PRAGMA journal_mode = MEMORY; PRAGMA synchronous = OFF");
    prepareTables(db, from);
    return new MetaTable(db, from).read();
  });
  if (meta === undefined) throw new CorruptData(`${from} holds no state`);
  verifyState(db, from);
  return readInventory(db, from, meta) !== undefined;
}
