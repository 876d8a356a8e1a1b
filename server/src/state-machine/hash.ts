import type { Value } from "./keys/value.ts";
import type { LeaseId } from "./leases/lease-id.ts";

/**
 * Hashes one element of the state into two 32-bit halves (lanes), so that each step needs only integer
 * multiplication. Instances are reused: call `start`, feed the data, call `finish`, and read the lanes.
 */
export class Digest {
  a = 0;
  b = 0;

  /** Starts hashing an element. `tag` distinguishes the element types. */
  start(tag: number): void {
    this.a = tag ^ 0x2c1b3c6d;
    this.b = Math.imul(tag, 0x297a2d39) ^ 0x5bd1e995;
  }

  /** Feeds an integer of at most 53 bits. */
  number(value: number): void {
    this.#word(value | 0);
    this.#word((value / 4_294_967_296) | 0);
  }

  /** Feeds all 64 bits of a lease id. */
  leaseId(id: LeaseId): void {
    if (typeof id === "number") this.number(id);
    else this.text(id);
  }

  /** Hashes a string's length and code units. */
  text(value: string): void {
    const length = value.length;
    let a = this.a;
    let b = this.b;
    for (let i = 0; i < length; i += 2) {
      const word = value.charCodeAt(i) | (i + 1 < length ? value.charCodeAt(i + 1) << 16 : 0);
      a = Math.imul(a ^ word, 0x85ebca6b);
      a ^= a >>> 15;
      b = Math.imul((b ^ word) + 0x165667b1, 0xc2b2ae35);
      b ^= b >>> 13;
    }
    this.a = a;
    this.b = b;
    this.#word(length);
  }

  /** Hashes a byte array and its length, four bytes at a time. */
  bytes(value: Uint8Array): void {
    const length = value.length;
    let a = this.a;
    let b = this.b;
    let i = 0;
    const words = new DataView(value.buffer, value.byteOffset, length);
    for (; i + 4 <= length; i += 4) {
      const word = words.getInt32(i, true);
      a = Math.imul(a ^ word, 0x85ebca6b);
      a ^= a >>> 15;
      b = Math.imul((b ^ word) + 0x165667b1, 0xc2b2ae35);
      b ^= b >>> 13;
    }
    this.a = a;
    this.b = b;
    for (; i < length; i += 1) this.#word(value[i] ?? 0);
    this.#word(length);
  }

  /** Hashes a value like {@link bytes}, whether it is held as a string or as a byte array. */
  value(value: Value): void {
    if (typeof value !== "string") {
      this.bytes(value);
      return;
    }
    const length = value.length;
    let a = this.a;
    let b = this.b;
    let i = 0;
    for (; i + 4 <= length; i += 4) {
      const word =
        value.charCodeAt(i) |
        (value.charCodeAt(i + 1) << 8) |
        (value.charCodeAt(i + 2) << 16) |
        (value.charCodeAt(i + 3) << 24);
      a = Math.imul(a ^ word, 0x85ebca6b);
      a ^= a >>> 15;
      b = Math.imul((b ^ word) + 0x165667b1, 0xc2b2ae35);
      b ^= b >>> 13;
    }
    this.a = a;
    this.b = b;
    for (; i < length; i += 1) this.#word(value.charCodeAt(i));
    this.#word(length);
  }

  /** Finalizes the element. The two hash lanes then hold its digest. */
  finish(): void {
    this.a = mixed(this.a);
    this.b = mixed(this.b ^ Math.imul(this.a, 0x9e3779b1));
  }

  #word(word: number): void {
    let a = Math.imul(this.a ^ word, 0x85ebca6b);
    a ^= a >>> 15;
    let b = Math.imul((this.b ^ word) + 0x165667b1, 0xc2b2ae35);
    b ^= b >>> 13;
    this.a = a;
    this.b = b;
  }
}

function mixed(lane: number): number {
  let h = lane ^ (lane >>> 16);
  h = Math.imul(h, 0x7feb352d);
  h ^= h >>> 15;
  h = Math.imul(h, 0x846ca68b);
  return h ^ (h >>> 16);
}

/** An order-independent hash of a set, computed as the sum of its elements' digests. */
export class StateHash {
  a = 0;
  b = 0;

  add(a: number, b: number): void {
    this.a = (this.a + a) | 0;
    this.b = (this.b + b) | 0;
  }

  remove(a: number, b: number): void {
    this.a = (this.a - a) | 0;
    this.b = (this.b - b) | 0;
  }
}

/** Tags of the kinds of elements. They are part of the hash, so a number once used keeps its meaning. */
export const ENTRY_TAG = 1;
export const LEASE_TAG = 2;
export const RESULT_TAG = 3;
export const MEMBER_TAG = 4;
export const STATE_TAG = 5;
export const CONFIGURATION_TAG = 6;
export const QUOTA_TAG = 7;
export const LIMITS_TAG = 8;
export const USAGE_TAG = 9;
export const HISTORY_ID_TAG = 10;
export const PREDECESSORS_TAG = 11;

const BYTE_DIGITS = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, "0"));

/** Formats the two 32-bit halves of a hash as 16 hexadecimal digits. */
export function hexOf(a: number, b: number): string {
  return hexOfLane(a) + hexOfLane(b);
}

/** This runs for every log entry, and `toString(16)` formats large integers by floating-point division. */
function hexOfLane(lane: number): string {
  let digits = "";
  for (let shift = 24; shift >= 0; shift -= 8) digits += BYTE_DIGITS[(lane >>> shift) & 0xff];
  return digits;
}
