import { crc32 } from "node:zlib";

/**
 * Rows up to this size are copied into one buffer and checksummed in one call, since call overhead dominates
 * for small rows.
 */
const ROW_BYTES_MAX = 8_192;

const row = new Uint8Array(ROW_BYTES_MAX);
const rowNumbers = new DataView(row.buffer);
/** Views of the first bytes of `row`, by length, made when first needed. */
const rowsByLength: (Uint8Array | undefined)[] = [];

/**
 * Computes the CRC-32 of some numbers followed by bytes. It is stored with the data, so that corruption is
 * detected on read. Integers that are negative or above 2^53 are passed as decimal strings.
 */
export function checksumOf(
  numbers: readonly (number | `${bigint}`)[],
  ...parts: readonly Uint8Array[]
): number {
  let length = 0;
  for (; length < 8 * numbers.length; length += 8) {
    const number = numbers[length / 8] ?? 0;
    if (typeof number === "number") rowNumbers.setFloat64(length, number, true);
    else rowNumbers.setBigInt64(length, BigInt(number), true);
  }
  let at = 0;
  for (let part = parts[0]; part !== undefined && length + part.length <= ROW_BYTES_MAX; part = parts[++at]) {
    row.set(part, length);
    length += part.length;
  }
  let checksum = crc32(rowOf(length));
  for (; at < parts.length; at++) checksum = extended(checksum, parts[at] ?? NOTHING);
  return checksum;
}

const NOTHING = new Uint8Array(0);

function rowOf(length: number): Uint8Array {
  const known = rowsByLength[length];
  if (known !== undefined) return known;
  const made = row.subarray(0, length);
  rowsByLength[length] = made;
  return made;
}

/** Extends `checksum` over the `bytes` that follow. */
export function extended(checksum: number, bytes: Uint8Array): number {
  // `crc32` ignores its initial value for an empty buffer without backing memory, which SQLite can return.
  return bytes.length === 0 ? checksum : crc32(bytes, checksum);
}
