import { crc32 } from "node:zlib";

/** Bytes that a disk writes atomically. Groups begin at multiples of it. */
export const SECTOR_BYTES = 512;

/** Size in bytes of the random salt that distinguishes one log's groups from those of other logs. */
export const SALT_BYTES = 8;

/** Names the format; the last character is its version. No byte is zero. */
const MAGIC = Buffer.from("quorlog1", "latin1");

const SALT_AT = MAGIC.length;
const SEQUENCE_AT = SALT_AT + SALT_BYTES;
const BODY_BYTES_AT = SEQUENCE_AT + 8;
const MASK_AT = BODY_BYTES_AT + 4;
const BODY_CHECKSUM_AT = MASK_AT + 4;
const CHECKSUM_AT = BODY_CHECKSUM_AT + 4;

/** Size of a group's header in bytes. It fits in the first sector, so it is written atomically. */
export const HEADER_BYTES = CHECKSUM_AT + 4;

/**
 * Number of bytes that are never zero in a header. A sector with fewer than half as many non-zero bytes was
 * never a header.
 */
export const MARKED_BYTES = MAGIC.length + SALT_BYTES;

/** The header of a group. */
export interface GroupHeader {
  /** The salt of the log, in hexadecimal digits. */
  readonly salt: string;
  /** Rises by one with every group. */
  readonly sequence: number;
  /** Total size of the records in bytes, excluding the zero padding up to the sector boundary. */
  readonly bodyBytes: number;
  /**
   * A 32-bit word XORed with everything after the header, so that no sector is all zeros. 0 if no masking is
   * needed.
   */
  readonly mask: number;
  /** CRC-32 of everything after the header up to the end of the last sector, as it is stored. */
  readonly bodyChecksum: number;
}

/** Returns the on-disk size of a group with `bodyBytes` of records, rounded up to whole sectors. */
export function extentOf(bodyBytes: number): number {
  return Math.ceil((HEADER_BYTES + bodyBytes) / SECTOR_BYTES) * SECTOR_BYTES;
}

/** Writes a header to the first bytes of `group`. */
export function writeHeader(group: Buffer, header: GroupHeader): void {
  group.set(MAGIC);
  group.write(header.salt, SALT_AT, "hex");
  group.writeDoubleLE(header.sequence, SEQUENCE_AT);
  group.writeUInt32LE(header.bodyBytes, BODY_BYTES_AT);
  group.writeUInt32LE(header.mask, MASK_AT);
  group.writeUInt32LE(header.bodyChecksum, BODY_CHECKSUM_AT);
  group.writeUInt32LE(crc32(group.subarray(0, CHECKSUM_AT)), CHECKSUM_AT);
}

/** Reads the header at offset `at`. Returns undefined if it is absent or corrupt. */
export function readHeader(bytes: Buffer, at: number): GroupHeader | undefined {
  if (at + SECTOR_BYTES > bytes.length || MAGIC.compare(bytes, at, at + MAGIC.length) !== 0) return undefined;
  const checksum = bytes.readUInt32LE(at + CHECKSUM_AT);
  if (crc32(bytes.subarray(at, at + CHECKSUM_AT)) !== checksum) return undefined;
  return {
    salt: bytes.toString("hex", at + SALT_AT, at + SEQUENCE_AT),
    sequence: bytes.readDoubleLE(at + SEQUENCE_AT),
    bodyBytes: bytes.readUInt32LE(at + BODY_BYTES_AT),
    mask: bytes.readUInt32LE(at + MASK_AT),
    bodyChecksum: bytes.readUInt32LE(at + BODY_CHECKSUM_AT),
  };
}
