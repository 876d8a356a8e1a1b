/**
 * The bytes of a value. A short value is held as a string with one code unit (0 to 255) per byte, which takes
 * half the memory of the smallest byte array and leaves the garbage collector nothing to scan. Both forms
 * mean the same.
 */
export type Value = string | Uint8Array;

/** Compares two values bytewise. Returns a negative number, zero or a positive number. */
export function compareValues(left: Value, right: Value): number {
  const length = Math.min(left.length, right.length);
  for (let at = 0; at < length; at += 1) {
    const difference = byteAt(left, at) - byteAt(right, at);
    if (difference !== 0) return difference;
  }
  return left.length - right.length;
}

function byteAt(value: Value, at: number): number {
  return typeof value === "string" ? value.charCodeAt(at) : (value[at] ?? 0);
}
