import type { Key } from "../state-machine/keys/key.ts";
import type { Value } from "../state-machine/keys/value.ts";

/**
 * Maximum size of a value stored as a string. Longer strings cost too much for the garbage collector to copy.
 */
const TEXT_BYTES_MAX = 1_024;

/** Converts a key to bytes. */
export function keyToBytes(key: Key): Uint8Array {
  return Buffer.from(key, "latin1");
}

/** Converts bytes to a key. */
export function keyFromBytes(bytes: Uint8Array): Key {
  return asBuffer(bytes).toString("latin1");
}

/** The bytes of a value. For a long value, this is the stored buffer itself, not a copy. */
export function valueToBytes(value: Value): Uint8Array {
  return typeof value === "string" ? Buffer.from(value, "latin1") : value;
}

/** Copies the bytes from `from` to `to` into a value. A view would keep the whole buffer in memory. */
export function valueFromBytes(bytes: Uint8Array, from = 0, to = bytes.length): Value {
  if (to - from <= TEXT_BYTES_MAX) return asBuffer(bytes).toString("latin1", from, to);
  return new Uint8Array(bytes.subarray(from, to));
}

/** Wraps the bytes in a Buffer without copying them. */
export function asBuffer(bytes: Uint8Array): Buffer {
  return bytes instanceof Buffer ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
