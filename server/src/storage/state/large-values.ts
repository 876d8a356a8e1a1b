import { crc32 } from "node:zlib";
import type { Database, Statement } from "better-sqlite3";
import { bounds } from "../../bounds.ts";
import { asBuffer, keyFromBytes } from "../../codec/bytes.ts";
import { Digest } from "../../state-machine/hash.ts";
import { digestEntry } from "../../state-machine/keys/entry-digest.ts";
import { staysInStorage } from "../../state-machine/keys/stored-entry.ts";
import { UserNames } from "../../state-machine/keys/user-names.ts";
import type { ValueSummary } from "../../state-machine/state-image.ts";
import { CorruptData } from "../errors.ts";
import { noBytes, type RowContent, toChange } from "./change-row.ts";
import { kindIn, LARGE_PUT, PUT } from "./packed-columns.ts";

// A reference takes the place of a large value in the row of its change: four little-endian 32-bit numbers.
const LENGTH_AT = 0;
const DIGEST_A_AT = 4;
const DIGEST_B_AT = 8;
const CRC_AT = 12;
const REFERENCE_BYTES = 16;

/** Reads the value summary from the large-value reference at offset `at`. */
export function summaryAt(bytes: Buffer, at: number): ValueSummary {
  return {
    length: bytes.readUInt32LE(at + LENGTH_AT),
    a: bytes.readInt32LE(at + DIGEST_A_AT),
    b: bytes.readInt32LE(at + DIGEST_B_AT),
  };
}

/** Whether a row holds a value that belongs in the table of large values. */
export function hasLargeValue({ put, key, value }: RowContent): boolean {
  const { inlineValueBytesMax } = bounds;
  // Check the length first, which rules out most rows without decoding the key.
  if (value === null || value.length <= inlineValueBytesMax || kindIn(put) !== PUT) return false;
  return staysInStorage(keyFromBytes(key), value.length, inlineValueBytesMax);
}

/**
 * The table of large values, by the seq of their change. Without them, the table of changes is a compact
 * index, which is all that a starting node reads.
 */
export class LargeValues {
  readonly #file: string;
  readonly #digest = new Digest();
  readonly #names = new UserNames();
  readonly #select: Statement<[number], Buffer>;
  readonly #insert: Statement<[number, Uint8Array]>;
  readonly #delete: Statement<[number, number]>;

  /** Values are read from the attached database `schema`, and written to the main one. */
  constructor(db: Database, file: string, schema = "main") {
    this.#file = file;
    this.#select = db
      .prepare<[number], Buffer>(`SELECT bytes FROM ${schema}.large_value WHERE seq = ?`)
      .pluck();
    this.#insert = db.prepare("INSERT INTO large_value VALUES (?, ?)");
    this.#delete = db.prepare("DELETE FROM large_value WHERE seq BETWEEN ? AND ?");
  }

  /** Stores the value of a row, and returns the row with a reference in its place. */
  store(row: RowContent): RowContent {
    const { seq } = row;
    const value = row.value ?? noBytes;
    const { entry } = toChange(row, this.#names, value);
    if (entry === undefined) throw new Error(`change ${seq} is a delete, and has no value to store`);
    digestEntry(this.#digest, entry);
    const reference = Buffer.allocUnsafe(REFERENCE_BYTES);
    reference.writeUInt32LE(value.length, LENGTH_AT);
    reference.writeInt32LE(this.#digest.a, DIGEST_A_AT);
    reference.writeInt32LE(this.#digest.b, DIGEST_B_AT);
    reference.writeUInt32LE(crc32(value), CRC_AT);
    this.#insert.run(seq, value);
    return { ...row, put: row.put - PUT + LARGE_PUT, value: reference };
  }

  /**
   * Loads the large value that a verified row refers to.
   * @throws CorruptData if it is missing or corrupt.
   */
  load({ seq, value: reference }: RowContent): Uint8Array {
    const value = this.#select.get(seq);
    if (!(value instanceof Buffer) || crc32(value) !== asBuffer(reference ?? noBytes).readUInt32LE(CRC_AT)) {
      throw new CorruptData(`${this.#file}: the value of change ${seq} does not match its checksum`);
    }
    return new Uint8Array(value.buffer, value.byteOffset, value.length);
  }

  /** Loads a value, and stores it in the main database. */
  copy(row: RowContent): Uint8Array {
    const value = this.load(row);
    this.#insert.run(row.seq, value);
    return value;
  }

  delete(firstSeq: number, lastSeq: number): void {
    this.#delete.run(firstSeq, lastSeq);
  }
}
