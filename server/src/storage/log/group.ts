import { crc32 } from "node:zlib";
import type { LogEntry } from "../../raft/index.ts";
import {
  extentOf,
  type GroupHeader,
  HEADER_BYTES,
  readHeader,
  SECTOR_BYTES,
  writeHeader,
} from "./group-header.ts";
import { ENTRY_HEADER_BYTES, encodeMeta, type MetaRecord, writeEntry } from "./log-record.ts";
import { applyMask, isZeroSector, maskFor } from "./mask.ts";

/**
 * Initial size of the buffer in which groups are built, and the largest size that is retained between groups.
 */
const BUFFER_BYTES = 4_096;
const BUFFER_BYTES_MAX = 4_194_304;

/**
 * Builds groups of log records. Each group is written with one write, and survives a crash entirely or not at
 * all.
 */
export class GroupWriter {
  #buffer = Buffer.alloc(BUFFER_BYTES);
  #end = HEADER_BYTES;

  /** Begins a new group; the bytes of the last one are no longer valid. */
  begin(): void {
    if (this.#buffer.length > BUFFER_BYTES_MAX) this.#buffer = Buffer.alloc(BUFFER_BYTES);
    this.#end = HEADER_BYTES;
  }

  add(record: MetaRecord): void {
    const bytes = encodeMeta(record);
    this.#reserve(bytes.length);
    this.#buffer.set(bytes, this.#end);
    this.#end += bytes.length;
  }

  /** Returns the offset of the entry in the group. */
  addEntry(entry: LogEntry): number {
    const bytes = ENTRY_HEADER_BYTES + entry.data.length;
    this.#reserve(bytes);
    const at = this.#end;
    writeEntry(this.#buffer, at, entry);
    this.#end += bytes;
    return at;
  }

  /** Bytes that the group takes on the disk. */
  get extent(): number {
    return extentOf(this.#end - HEADER_BYTES);
  }

  /** Returns the encoded group and its mask. The bytes are valid until the next group is started. */
  finish(salt: string, sequence: number): { readonly bytes: Buffer; readonly mask: number } {
    const bytes = this.#buffer.subarray(0, this.extent).fill(0, this.#end);
    const mask = maskFor(bytes);
    const body = bytes.subarray(HEADER_BYTES);
    applyMask(mask, body, HEADER_BYTES);
    const bodyChecksum = crc32(body);
    writeHeader(bytes, { salt, sequence, bodyBytes: this.#end - HEADER_BYTES, mask, bodyChecksum });
    return { bytes, mask };
  }

  #reserve(bytes: number): void {
    const needed = extentOf(this.#end - HEADER_BYTES + bytes);
    if (needed <= this.#buffer.length) return;
    const larger = Buffer.alloc(2 * needed);
    larger.set(this.#buffer.subarray(0, this.#end));
    this.#buffer = larger;
  }
}

/** The content of a sector at which a group may begin. */
export type Found =
  | { readonly kind: "group"; readonly header: GroupHeader; readonly extent: number; readonly body: Buffer }
  /** A valid header whose body fails verification. */
  | { readonly kind: "broken"; readonly header: GroupHeader; readonly unwritten: boolean }
  /** A sector that is all zero. */
  | { readonly kind: "blank" }
  /** Neither a header nor all zero; `bytes` counts those that are not zero. */
  | { readonly kind: "noise"; readonly bytes: number };

/**
 * Classifies the data at a sector of a segment. `unwritten` is set if any sector of the group is all zeros,
 * meaning that it was never written.
 */
export function lookAt(segment: Buffer, at: number): Found {
  const header = readHeader(segment, at);
  if (header === undefined) {
    if (isZeroSector(segment, at)) return { kind: "blank" };
    return {
      kind: "noise",
      bytes: segment.subarray(at, at + SECTOR_BYTES).filter((byte) => byte !== 0).length,
    };
  }
  const extent = extentOf(header.bodyBytes);
  const group = segment.subarray(at, at + extent);
  if (group.length === extent && crc32(group.subarray(HEADER_BYTES)) === header.bodyChecksum) {
    const end = HEADER_BYTES + header.bodyBytes;
    const body =
      header.mask === 0 ? group.subarray(HEADER_BYTES, end) : Buffer.from(group.subarray(HEADER_BYTES, end));
    applyMask(header.mask, body, HEADER_BYTES);
    return { kind: "group", header, extent, body };
  }
  let unwritten = false;
  for (let sector = SECTOR_BYTES; sector < group.length; sector += SECTOR_BYTES) {
    unwritten ||= isZeroSector(group, sector);
  }
  return { kind: "broken", header, unwritten };
}
