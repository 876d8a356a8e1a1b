import type { Database } from "better-sqlite3";
import { hashOfSettings } from "../../state-machine/settings-hash.ts";
import { storageBounds } from "../bounds.ts";
import { CorruptData, NotEnoughSpace, UnusableDataDirectory } from "../errors.ts";
import { findOsError } from "../os-error.ts";
import { damageOf } from "../sqlite.ts";
import type { RowContent } from "./change-row.ts";
import { ChangeTable } from "./change-table.ts";
import { readInventory } from "./inventory-table.ts";
import { hasLargeValue } from "./large-values.ts";
import { LOWEST_LEASE_ID, readLeaseRows } from "./lease-rows.ts";
import { MetaTable } from "./meta-table.ts";
import { kindIn, LARGE_PUT } from "./packed-columns.ts";
import { PendingDeletions } from "./pending-deletions.ts";
import { readSettings } from "./settings-tables.ts";

/** The fixed cost of verifying a row, expressed in value bytes, and the size of a row's numeric columns. */
const ROW_COST_BYTES = 1_024;
const ROW_NUMBERS_BYTES = 24;

/** Reads and checks the large value that a row refers to. */
type LoadValue = (row: RowContent) => Uint8Array;

/** Thrown to abort a verification or copy that is no longer needed. */
export class Interrupted extends Error {}

/**
 * One verification pass over all state tables. It runs in rounds, and deltas may be written between them.
 * Checksums detect corrupt rows, and the stored inventory detects missing ones. Run it within
 * `withDamageDetection`.
 */
export class StateVerification {
  /** Bytes of the verified changes without their large values. */
  indexBytes = 0;
  readonly #db: Database;
  readonly #file: string;
  readonly #lastSeq: number;
  /** Where the next round continues; undefined at the end of the table. */
  #nextSeq: number | undefined = 0;
  #nextLease: bigint | undefined = LOWEST_LEASE_ID;
  /** The expected number of rows in `change` up to `#lastSeq`. Undefined if the file has no inventory. */
  #expectedChanges: number | undefined;
  #countedChanges = 0;

  /** Verifies the small tables. */
  constructor(db: Database, file: string) {
    this.#db = db;
    this.#file = file;
    const meta = new MetaTable(db, file).read();
    this.#lastSeq = meta?.lastSeq ?? 0;
    const inventory = readInventory(db, file, meta);
    if (inventory === undefined) return;
    if (hashOfSettings(readSettings(db)) !== inventory.settingsHash) {
      throw new CorruptData(`${file}: the members, quotas, limits or history ID do not match their hash`);
    }
    this.#checkCount(
      "leases",
      Number(db.prepare("SELECT count(*) FROM lease").pluck().get()),
      inventory.leases,
    );
    this.#expectedChanges = inventory.changes;
    for (const { length } of new PendingDeletions(db, file).batches()) this.#expectedChanges += length;
  }

  get isDone(): boolean {
    return this.#nextSeq === undefined && this.#nextLease === undefined;
  }

  /** Must be called for the changes that are deleted during the pass. */
  deleted(seqs: readonly number[]): void {
    const next = this.#nextSeq ?? Number.POSITIVE_INFINITY;
    for (const seq of seqs) if (seq >= next && seq <= this.#lastSeq) this.#countedChanges += 1;
  }

  /** Verifies some leases and changes. Returns the rows among them that still contain a large value. */
  round(changes: ChangeTable, load: LoadValue = (row) => changes.largeValues.load(row)): RowContent[] {
    if (this.#nextLease !== undefined) this.#nextLease = this.#verifyLeases(this.#nextLease);
    if (this.#nextSeq === undefined) return [];
    const large: RowContent[] = [];
    let bytes = 0;
    for (const row of changes.rows(this.#nextSeq)) {
      if (row.seq > this.#lastSeq) break;
      const isLarge = hasLargeValue(row);
      if (isLarge) large.push(row);
      this.indexBytes += ROW_NUMBERS_BYTES + row.key.length + (isLarge ? 0 : (row.value?.length ?? 0));
      this.#countedChanges += 1;
      this.#nextSeq = row.seq + 1;
      bytes += ROW_COST_BYTES + ((kindIn(row.put) === LARGE_PUT ? load(row) : row.value)?.length ?? 0);
      if (bytes >= storageBounds.scrubRoundBytes) return large;
    }
    this.#nextSeq = undefined;
    this.#checkCount("changes", this.#countedChanges, this.#expectedChanges);
    return large;
  }

  #verifyLeases(from: bigint): bigint | undefined {
    let bytes = 0;
    for (const { id, record } of readLeaseRows(this.#db, this.#file, from)) {
      if (bytes >= storageBounds.scrubRoundBytes) return BigInt(id);
      bytes += ROW_COST_BYTES + record.length;
    }
    return undefined;
  }

  #checkCount(what: string, found: number, expected = found): void {
    if (found !== expected)
      throw new CorruptData(`${this.#file} has ${found} ${what} instead of ${expected}`);
  }
}

/**
 * Verifies a whole state, and returns the bytes of its changes without their large values. `checkWanted` may
 * throw `Interrupted` or `NotEnoughSpace`.
 * @throws CorruptData when a row is damaged or missing.
 */
export function verifyState(db: Database, file: string, checkWanted?: () => void, load?: LoadValue): number {
  return withDamageDetection(file, () => {
    const pass = new StateVerification(db, file);
    const changes = new ChangeTable(db, file);
    while (!pass.isDone) {
      checkWanted?.();
      pass.round(changes, load);
    }
    return pass.indexBytes;
  });
}

/**
 * Runs work that can fail only because of corruption or a system error. Constraint violations, unknown
 * columns and undecodable records are all reported as CorruptData.
 */
export function withDamageDetection<Result>(file: string, work: () => Result): Result {
  try {
    return work();
  } catch (thrown) {
    const cause = damageOf(file, thrown);
    const explained = [CorruptData, Interrupted, NotEnoughSpace, UnusableDataDirectory];
    const isExplained = explained.some((kind) => cause instanceof kind);
    if (isExplained || findOsError(cause) !== undefined) throw cause;
    throw new CorruptData(`${file} is damaged: ${String(cause)}`, { cause });
  }
}
