/**
 * A 64-bit number as the state machine has them: exact below 2^53, beyond which no revision or version
 * lies, so that another large number means the same.
 */
export function numberOf(value: bigint): number {
  const number = Number(value);
  if (number > Number.MAX_SAFE_INTEGER) return Number.MAX_SAFE_INTEGER;
  return Math.max(number, Number.MIN_SAFE_INTEGER);
}
