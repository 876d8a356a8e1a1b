/**
 * Converts a 64-bit integer to a number. It is exact below 2^53. No revision or version is larger, so
 * rounding does not change a comparison.
 */
export function numberOf(value: bigint): number {
  const number = Number(value);
  if (number > Number.MAX_SAFE_INTEGER) return Number.MAX_SAFE_INTEGER;
  return Math.max(number, Number.MIN_SAFE_INTEGER);
}
