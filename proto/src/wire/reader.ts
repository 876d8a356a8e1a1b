import { Unusual } from "./unusual.ts";

/** The replacement character that decoding substitutes for invalid UTF-8. */
const REPLACEMENT = "\uFFFD";
/** The maximum string length, in bytes, for which the ASCII fast path is worthwhile. */
const SHORT_TEXT = 32;

/** Reads protobuf's wire format. Bytes fields are views of the input. */
export class WireReader {
  readonly buffer: Buffer;
  at = 0;
  /** The value of an absent bytes field. */
  readonly nothing: Uint8Array = new Uint8Array(0);

  constructor(buffer: Buffer) {
    this.buffer = buffer;
  }

  /** Falls back to the protobuf library, because the message has an unknown field or is malformed. */
  leave(): never {
    throw new Unusual();
  }

  /** Reads the next field's tag (field number and wire type). */
  tag(): number {
    return this.varint();
  }

  /**
   * Reads a length prefix and returns the value's end offset. `end` is the end offset of the enclosing
   * message.
   */
  end(end: number): number {
    const length = this.varint();
    const last = this.at + length;
    if (last > end) this.leave();
    return last;
  }

  /** Checks that the reader is exactly at `end`, the declared end of the message. */
  expect(end: number): void {
    if (this.at !== end) this.leave();
  }

  /** Reads a varint, which must be below 2^53. */
  varint(): number {
    const { buffer } = this;
    let byte = buffer[this.at++] ?? this.leave();
    if (byte < 128) return byte;
    let value = byte - 128;
    for (let factor = 128; factor <= 2 ** 49; factor *= 128) {
      byte = buffer[this.at++] ?? this.leave();
      if (byte < 128) {
        value += byte * factor;
        return value <= Number.MAX_SAFE_INTEGER ? value : this.leave();
      }
      value += (byte - 128) * factor;
    }
    return this.leave();
  }

  uint32(): number {
    const value = this.varint();
    return value <= 0x7fff_ffff ? value : this.leave();
  }

  int64(): bigint {
    return BigInt(this.varint());
  }

  uint64(): bigint {
    return this.int64();
  }

  bool(): boolean {
    return this.varint() !== 0;
  }

  fixed32(): number {
    if (this.at + 4 > this.buffer.length) this.leave();
    this.at += 4;
    return this.buffer.readUInt32LE(this.at - 4);
  }

  fixed64(): bigint {
    if (this.at + 8 > this.buffer.length) this.leave();
    this.at += 8;
    return this.buffer.readBigUInt64LE(this.at - 8);
  }

  bytes(end: number): Uint8Array {
    const last = this.end(end);
    const value = this.buffer.subarray(this.at, last);
    this.at = last;
    return value;
  }

  string(end: number): string {
    const last = this.end(end);
    const { buffer, at } = this;
    this.at = last;
    if (last - at <= SHORT_TEXT) {
      let from = at;
      while (from < last && (buffer[from] ?? 0) < 128) from += 1;
      if (from === last) return buffer.toString("latin1", at, last);
    }
    const text = buffer.toString("utf8", at, last);
    // The input may be invalid UTF-8, so fall back to the protobuf library, which validates it.
    return text.includes(REPLACEMENT) ? this.leave() : text;
  }
}
