/**
 * The id of a lease, which an etcd client may choose from all 64-bit integers; 0 for none.
 *
 * Invariant: an id has one form, so ids can be compared with `===` and used as keys of a map. From 0 to
 * 2^53 - 1 it is a number, and otherwise its decimal text, which unlike a bigint survives JSON.
 */
export type LeaseId = number | `${bigint}`;

const NUMBER_MAX = BigInt(Number.MAX_SAFE_INTEGER);

/** Converts a 64-bit wire value to a lease ID. */
export function leaseIdOf(value: bigint): LeaseId {
  return value >= 0n && value <= NUMBER_MAX ? Number(value) : `${value}`;
}

/**
 * Converts a lease ID for a 64-bit response field. The encoder accepts numbers, which avoids allocating a
 * bigint for most IDs.
 */
export function leaseIdField(id: LeaseId): number | bigint {
  return typeof id === "number" ? id : BigInt(id);
}

/** Formats a lease ID as etcd clients do in lock keys: in hexadecimal, with a sign if it is negative. */
export function leaseIdHex(id: LeaseId): string {
  return leaseIdField(id).toString(16);
}

/** Compares two lease IDs as signed integers. */
export function compareLeaseIds(left: LeaseId, right: LeaseId): number {
  return Number(BigInt(left) - BigInt(right));
}
