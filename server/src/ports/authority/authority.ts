import { type Frame, frameTypes } from "./frames.ts";

const PADDED = 0x8;
const WITH_PRIORITY = 0x20;
/** The index of `:authority` in HPACK's static table. */
const AUTHORITY = 1;
/** The prefixes of invalid authorities, as text and as HPACK Huffman bits. */
const INVALID_PREFIXES: readonly (readonly [begin: string, coded: string])[] = [
  ["#", "111111111010"],
  ["http:/", "10011101001010011010111011100011000"],
  ["https:/", "1001110100101001101011010001011100011000"],
];
/** The length of the longest of these prefixes, in bytes. */
const BEGIN_BYTES = 7;

/**
 * Replaces the frame's literal authority if it is a URL or begins with "#". Returns whether it did. The
 * length is unchanged, which preserves all offsets in the frame and in both sides' HPACK tables.
 */
export function repairAuthority(bytes: Buffer, frame: Frame): boolean {
  if (frame.type !== frameTypes.headers) return false;
  let at = frame.content + (frame.flags & PADDED ? 1 : 0) + (frame.flags & WITH_PRIORITY ? 5 : 0);
  while (at < frame.to) {
    const first = bytes.readUInt8(at);
    // An indexed field, or a dynamic table size update.
    const hasNoValue = first >= 0x80 || (first & 0xe0) === 0x20;
    const name = numberAt(bytes, at, first >= 0x80 ? 7 : first >= 0x40 ? 6 : hasNoValue ? 5 : 4);
    at = name.next;
    if (hasNoValue) continue;
    if (name.value === 0) at = textEnd(bytes, at);
    const end = textEnd(bytes, at);
    if (name.value === AUTHORITY) return end <= frame.to && replace(bytes, at, end);
    at = end;
  }
  return false;
}

function replace(bytes: Buffer, at: number, end: number): boolean {
  const { next } = numberAt(bytes, at, 7);
  const begin = bytes.subarray(next, Math.min(end, next + BEGIN_BYTES));
  const isCoded = bytes.readUInt8(at) >= 0x80;
  const text = isCoded
    ? Array.from(begin, (byte) => byte.toString(2).padStart(8, "0")).join("")
    : begin.toString("latin1");
  if (!INVALID_PREFIXES.some(([plain, coded]) => text.startsWith(isCoded ? coded : plain))) return false;
  bytes.writeUInt8(bytes.readUInt8(at) & 0x7f, at);
  bytes.fill("-", next, end);
  return true;
}

/** The end of the HPACK string that begins at `at`. */
function textEnd(bytes: Buffer, at: number): number {
  const length = numberAt(bytes, at, 7);
  return length.next + length.value;
}

/** Decodes an HPACK integer with a prefix of `bits` bits. Bytes beyond the end read as zero. */
function numberAt(
  bytes: Buffer,
  at: number,
  bits: number,
): { readonly value: number; readonly next: number } {
  const max = 2 ** bits - 1;
  let value = (bytes[at] ?? 0) & max;
  let next = at + 1;
  if (value < max) return { value, next };
  for (let factor = 1; ; factor *= 128) {
    const byte = bytes[next] ?? 0;
    next += 1;
    value += (byte & 127) * factor;
    if (byte < 128) return { value, next };
  }
}
