import { InvalidArgument } from "../errors/quorate-error.ts";

/**
 * The ID of a lease. The IDs that Quorate generates are numbers. An etcd client may choose any 64-bit
 * integer, so an ID that is negative or above `Number.MAX_SAFE_INTEGER` is represented as a decimal string.
 */
export type LeaseId = number | `${bigint}`;

/** Returns the ID as a decimal string if it is negative or too large for a number; otherwise undefined. */
export function exactLeaseId(id: bigint): `${bigint}` | undefined {
  return id >= 0n && Number.isSafeInteger(Number(id)) ? undefined : `${id}`;
}

/**
 * Whether the value is a lease ID in string form: a decimal 64-bit integer that is negative or too large for
 * a number.
 */
export function isLeaseIdText(value: unknown): value is `${bigint}` {
  if (typeof value !== "string" || !/^-?[1-9]\d{0,18}$/.test(value)) return false;
  return exactLeaseId(BigInt.asIntN(64, BigInt(value))) === value;
}

/** Converts a lease ID to its wire format. Throws InvalidArgument if it is invalid. */
export function wireLeaseId(id: LeaseId): bigint {
  if (typeof id === "number" ? Number.isSafeInteger(id) && id >= 0 : isLeaseIdText(id)) return BigInt(id);
  throw new InvalidArgument(`lease: ${id} is not a non-negative whole number`);
}
