/**
 * The id of a lease, which an etcd client may choose from all 64-bit integers; 0 for none.
 *
 * Invariant: an id has one form, so ids can be compared with `===` and used as keys of a map. From 0 to
 * 2^53 - 1 it is a number, and otherwise its decimal text, which unlike a bigint survives JSON.
 */
export type LeaseId = number | `${bigint}`;

const NUMBER_MAX = BigInt(Number.MAX_SAFE_INTEGER);

/** The id that a 64-bit field holds. */
export function leaseIdOf(value: bigint): LeaseId {
  return value >= 0n && value <= NUMBER_MAX ? Number(value) : `${value}`;
}

/** An id for a 64-bit field of a response. The writer accepts numbers, which saves a bigint for most ids. */
export function leaseIdField(id: LeaseId): number | bigint {
  return typeof id === "number" ? id : BigInt(id);
}

/** An id as etcd clients write it in the key of a lock: in hexadecimal, with a sign if it is negative. */
export function leaseIdHex(id: LeaseId): string {
  return leaseIdField(id).toString(16);
}

/** Negative if `left` is the smaller signed integer, 0 if the ids are equal. */
export function compareLeaseIds(left: LeaseId, right: LeaseId): number {
  return Number(BigInt(left) - BigInt(right));
}
