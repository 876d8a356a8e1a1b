import type { UnknownField } from "@bufbuild/protobuf";
import { Unusual } from "./unusual.ts";
import type { Written } from "./written.ts";

/** Initial size of the buffer, in bytes. */
const INITIAL_BUFFER_BYTES = 65_536;
/** A buffer with more bytes than this is not kept for the next message. */
const RETAINED_BUFFER_BYTES_MAX = 4_194_304;
/** Strings up to this length are encoded in JavaScript. For longer ones, the native encoder is faster. */
const SHORT_TEXT = 48;
/** The maximum encoded size of a number and its tag, in bytes. */
const NUMBERS_BYTES_MAX = 16;

/**
 * Writes protobuf's wire format from the last byte to the first: a value is then complete when its length is
 * written in front of it, so one pass is enough, and nothing is measured first or moved later.
 *
 * `tag` is the number and wire type of a value's field. It is 0 within a packed list, which has one tag for
 * all values.
 */
export class WireWriter {
  #bytes = Buffer.allocUnsafeSlow(INITIAL_BUFFER_BYTES);
  /** Offset of the first written byte. */
  #at = INITIAL_BUFFER_BYTES;

  /** Falls back to the protobuf library, because the message has an invalid field value. */
  leave(): never {
    throw new Unusual();
  }

  /** How many bytes were written. */
  get length(): number {
    return this.#bytes.length - this.#at;
  }

  /** Discards the written bytes. */
  restart(): void {
    if (this.#bytes.length > RETAINED_BUFFER_BYTES_MAX)
      this.#bytes = Buffer.allocUnsafeSlow(INITIAL_BUFFER_BYTES);
    this.#at = this.#bytes.length;
  }

  /** Returns a view of the written bytes, valid until the next message is written. */
  written(): Buffer {
    return this.#bytes.subarray(this.#at);
  }

  /** Writes a length prefix for the bytes written since `this.length` was equal to `end`. */
  lengthFrom(end: number, tag: number): void {
    this.#number(this.length - end, tag);
  }

  uint32(value: number, tag: number): void {
    if (!(value >= 0 && value <= 0xffff_ffff && Number.isInteger(value))) this.leave();
    this.#number(value, tag);
  }

  int64(value: bigint | number, tag: number): void {
    if (!this.#safeInteger(value, tag)) this.#long(value, BigInt.asIntN, tag);
  }

  uint64(value: bigint | number, tag: number): void {
    if (!this.#safeInteger(value, tag)) this.#long(value, BigInt.asUintN, tag);
  }

  bool(value: boolean, tag: number): void {
    if (typeof value !== "boolean") this.leave();
    this.#number(value ? 1 : 0, tag);
  }

  fixed32(value: number, tag: number): void {
    if (!(value >= 0 && value <= 0xffff_ffff && Number.isInteger(value))) this.leave();
    this.#reserve(NUMBERS_BYTES_MAX);
    this.#at -= 4;
    this.#bytes.writeUInt32LE(value, this.#at);
    if (tag !== 0) this.#at = this.#groups(tag, this.#at);
  }

  fixed64(value: bigint | number, tag: number): void {
    this.#reserve(NUMBERS_BYTES_MAX);
    // Throws if the value is out of range.
    this.#bytes.writeBigUInt64LE(BigInt(value), this.#at - 8);
    this.#at -= 8;
    if (tag !== 0) this.#at = this.#groups(tag, this.#at);
  }

  bytes(value: Uint8Array | string, tag: number): void {
    const { length } = value;
    if (typeof value === "string" && length <= SHORT_TEXT && this.#ascii(value, tag)) return;
    this.#reserve(length);
    this.#at -= length;
    if (typeof value === "string") this.#bytes.write(value, this.#at, "latin1");
    else if (value instanceof Uint8Array) this.#bytes.set(value, this.#at);
    else this.leave();
    this.#number(length, tag);
  }

  string(value: string, tag: number): void {
    if (typeof value !== "string") this.leave();
    if (value.length <= SHORT_TEXT && this.#ascii(value, tag)) return;
    const length = Buffer.byteLength(value);
    this.#reserve(length);
    this.#at -= length;
    this.#bytes.write(value, this.#at);
    this.#number(length, tag);
  }

  /** Writes unknown or pre-encoded fields verbatim. */
  unknown(fields: readonly Written<UnknownField>[]): void {
    for (let i = fields.length - 1; i >= 0; i -= 1) {
      const { no, wireType, data } = fields[i] ?? this.leave();
      if (!(data instanceof Uint8Array)) this.leave();
      this.#reserve(data.length + NUMBERS_BYTES_MAX);
      this.#at -= data.length;
      this.#bytes.set(data, this.#at);
      this.#at = this.#groups(no * 8 + wireType, this.#at);
    }
  }

  /** Writes a string that is all ASCII; returns false for others. */
  #ascii(value: string, tag: number): boolean {
    const { length } = value;
    this.#reserve(length);
    const bytes = this.#bytes;
    const start = this.#at - length;
    for (let i = 0; i < length; i += 1) {
      const code = value.charCodeAt(i);
      if (code > 127) return false;
      bytes[start + i] = code;
    }
    this.#at = start;
    this.#number(length, tag);
    return true;
  }

  /** Fast path for integers in [0, 2^53). Returns false for any other value. */
  #safeInteger(value: bigint | number, tag: number): boolean {
    const number = typeof value === "bigint" ? Number(value) : value;
    if (!(Number.isSafeInteger(number) && number >= 0)) return false;
    this.#number(number, tag);
    return true;
  }

  /** Writes a number that needs up to 64 bits; `asType` wraps a number to the range of the field's type. */
  #long(value: bigint | number, asType: typeof BigInt.asIntN, tag: number): void {
    // Throws if it is not an integer.
    const integer = BigInt(value);
    if (asType(64, integer) !== integer) this.leave();
    const bits = BigInt.asUintN(64, integer);
    this.#number(Number(bits >> 49n), 0);
    for (let shift = 42n; shift >= 0n; shift -= 7n) {
      this.#at -= 1;
      this.#bytes[this.#at] = Number((bits >> shift) & 127n) | 128;
    }
    if (tag !== 0) this.#at = this.#groups(tag, this.#at);
  }

  #number(value: number, tag: number): void {
    this.#reserve(NUMBERS_BYTES_MAX);
    const at = this.#groups(value, this.#at);
    this.#at = tag === 0 ? at : this.#groups(tag, at);
  }

  /** Writes a varint that ends just before offset `end`, and returns its start offset. */
  #groups(value: number, end: number): number {
    const bytes = this.#bytes;
    if (value < 128) {
      bytes[end - 1] = value;
      return end - 1;
    }
    let start = end - 2;
    for (let bound = 16_384; value >= bound; bound *= 128) start -= 1;
    let at = start;
    let rest = value;
    // Shifts are faster than divisions, but work only on 32 bits.
    for (; rest >= 128; rest = rest > 0x7fff_ffff ? Math.floor(rest / 128) : rest >> 7) {
      bytes[at] = (rest & 127) | 128;
      at += 1;
    }
    bytes[at] = rest;
    return start;
  }

  #reserve(length: number): void {
    if (this.#at >= length) return;
    const written = this.length;
    const larger = Buffer.allocUnsafeSlow(Math.max(2 * this.#bytes.length, written + length));
    this.#bytes.copy(larger, larger.length - written, this.#at);
    this.#bytes = larger;
    this.#at = larger.length - written;
  }
}
