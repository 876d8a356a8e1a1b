import { SECTOR_BYTES } from "./group-header.ts";

// A sector that is all zero means that a write did not reach it. So no written sector may be all zero, though
// values of zeros are common. Where a group would have such a sector, all that follows its header is XORed
// with a mask word.

const ZEROS = Buffer.alloc(64 * SECTOR_BYTES);

/** Whether the sector at `at` is all zero. */
export function isZeroSector(bytes: Buffer, at: number): boolean {
  return bytes[at] === 0 && bytes.compare(ZEROS, 0, SECTOR_BYTES, at, at + SECTOR_BYTES) === 0;
}

/** Returns the end offset of the last non-zero sector at or after `at`, or `at` if there is none. */
export function dirtyTo(bytes: Buffer, at: number): number {
  let end = bytes.length;
  // Skip zeros in large blocks. A new segment is mostly empty, and checking each sector would slow down
  // startup.
  while (end - ZEROS.length >= at && ZEROS.equals(bytes.subarray(end - ZEROS.length, end)))
    end -= ZEROS.length;
  while (end > at && isZeroSector(bytes, end - SECTOR_BYTES)) end -= SECTOR_BYTES;
  return end;
}

/**
 * Chooses a mask that leaves no sector of the group all zeros. Returns 0 if no sector after the first is all
 * zeros.
 */
export function maskFor(group: Buffer): number {
  let at = SECTOR_BYTES;
  while (at < group.length && !isZeroSector(group, at)) at += SECTOR_BYTES;
  if (at >= group.length) return 0;
  const repeated = new Set<number>();
  for (at = SECTOR_BYTES; at < group.length; at += SECTOR_BYTES) {
    const word = group.readUInt32LE(at);
    if (repeatsOneWord(group, at)) repeated.add(word);
  }
  // A group has fewer sectors than there are 32-bit values, so a suitable mask always exists.
  let mask = 1;
  while (repeated.has(mask)) mask += 1;
  return mask;
}

/**
 * Whether a sector consists of one repeated 4-byte word. Only such a sector can become all zeros when masked.
 */
function repeatsOneWord(bytes: Buffer, at: number): boolean {
  return bytes.compare(bytes, at, at + SECTOR_BYTES - 4, at + 4, at + SECTOR_BYTES) === 0;
}

/**
 * XORs `bytes` with the mask, which applies or removes it. `offset` is where they begin in their file or
 * group.
 */
export function applyMask(mask: number, bytes: Uint8Array, offset: number): void {
  if (mask === 0) return;
  for (let at = 0; at < bytes.length; at += 1) {
    bytes[at] = (bytes[at] ?? 0) ^ ((mask >>> (8 * ((offset + at) & 3))) & 0xff);
  }
}
