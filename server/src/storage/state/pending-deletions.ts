import { crc32 } from "node:zlib";
import type { Database } from "better-sqlite3";
import { storageBounds } from "../bounds.ts";
import { CorruptData } from "../errors.ts";
import { hasTable } from "../sqlite.ts";

/** A batch of sorted, delta-encoded sequence numbers, which take about two bytes each. */
interface Row {
  readonly gaps: string;
  readonly checksum: number;
}

/**
 * Tracks compacted changes whose rows are not deleted yet. They are deleted in batches: each deletion copies
 * a page to SQLite's write-ahead log, so a single transaction could need as much free space as the file has
 * data.
 *
 * Invariant: the rows of the `change` table, minus these, are exactly the retained changes.
 */
export class PendingDeletions {
  readonly #db: Database;
  readonly #file: string;
  readonly #schema: string;

  constructor(db: Database, file: string, schema = "main") {
    this.#db = db;
    this.#file = file;
    this.#schema = schema;
  }

  /** Queues changes for deletion. Must be called within the delta's transaction. */
  add(seqs: readonly number[]): void {
    this.#db.exec(`CREATE TABLE IF NOT EXISTS pending_deletion (
      id INTEGER PRIMARY KEY, gaps TEXT NOT NULL, checksum INTEGER NOT NULL) STRICT`);
    const insert = this.#db.prepare("INSERT INTO pending_deletion VALUES (NULL, ?, ?)");
    const sorted = Float64Array.from(seqs).sort();
    for (let start = 0; start < sorted.length; start += storageBounds.deletedChangesMax) {
      const batch = sorted.subarray(start, start + storageBounds.deletedChangesMax);
      const gaps = batch.map((seq, at) => seq - (batch[at - 1] ?? 0)).join();
      insert.run(gaps, crc32(gaps));
    }
  }

  get isEmpty(): boolean {
    const [first] = this.#rows();
    return first === undefined;
  }

  /** Removes the oldest batch. To be called in the transaction that deletes its changes. */
  take(): readonly number[] {
    const [batch = []] = this.batches();
    this.#db.exec("DELETE FROM pending_deletion WHERE id = (SELECT min(id) FROM pending_deletion)");
    return batch;
  }

  /** @throws CorruptData if a batch is corrupt. */
  *batches(): Generator<number[]> {
    for (const { gaps, checksum } of this.#rows()) {
      if (typeof gaps !== "string" || crc32(gaps) !== checksum) {
        throw new CorruptData(`${this.#file}: a list of compacted changes does not match its checksum`);
      }
      const seqs: number[] = [];
      for (const gap of gaps.split(",")) seqs.push((seqs.at(-1) ?? 0) + Number(gap));
      yield seqs;
    }
  }

  #rows(): Iterable<Row> {
    if (!hasTable(this.#db, "pending_deletion", this.#schema)) return [];
    return this.#db
      .prepare<[], Row>(`SELECT gaps, checksum FROM ${this.#schema}.pending_deletion ORDER BY id`)
      .iterate();
  }
}
