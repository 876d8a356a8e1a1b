import { invariant } from "../invariant.ts";
import type { Key } from "./key.ts";
import { BLOCK_RECORDS, KeyRecord, RecordBlock } from "./key-record.ts";
import { KeyTable } from "./key-table.ts";

/** The records of all keys that exist or have retained history. */
export class KeyRecords {
  readonly #ids = new KeyTable<number>();
  readonly #blocks: RecordBlock[] = [];
  /** Every id below this one was assigned; those in #free are unused now. */
  #nextId = 0;
  readonly #free: number[] = [];
  /** The length of the longest key that was ever added. */
  longestKeyBytes = 0;

  get(key: Key): KeyRecord | undefined {
    const id = this.#ids.get(key);
    return id === undefined ? undefined : this.at(id);
  }

  /** Returns the record with the given ID. */
  at(id: number): KeyRecord {
    const block = this.#blocks[Math.floor(id / BLOCK_RECORDS)];
    invariant(block !== undefined, () => `there is no record ${id}`);
    return new KeyRecord(block, id);
  }

  /** Makes a record for a key that has none. */
  add(key: Key): KeyRecord {
    const id = this.#free.pop() ?? this.#nextId++;
    if (id === this.#blocks.length * BLOCK_RECORDS) this.#blocks.push(new RecordBlock());
    this.#ids.set(key, id);
    this.longestKeyBytes = Math.max(this.longestKeyBytes, key.length);
    const record = this.at(id);
    record.key = key;
    return record;
  }

  /** Removes the record of a deleted key without older versions. */
  delete(record: KeyRecord): void {
    this.#ids.delete(record.key);
    record.key = "";
    this.#free.push(record.id);
  }

  /** Iterates over all records. Must not be called after a record has been removed. */
  *all(): Generator<KeyRecord> {
    invariant(this.#free.length === 0, "records were removed");
    for (let id = 0; id < this.#nextId; id += 1) yield this.at(id);
  }
}
