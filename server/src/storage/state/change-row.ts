import { keyFromBytes, valueFromBytes } from "../../codec/bytes.ts";
import { attributed, type Change } from "../../state-machine/keys/entry.ts";
import type { Key } from "../../state-machine/keys/key.ts";
import type { UserNames } from "../../state-machine/keys/user-names.ts";
import type { Value } from "../../state-machine/keys/value.ts";
import type { LeaseId } from "../../state-machine/leases/lease-id.ts";
import { checksumOf } from "../checksum.ts";
import { CorruptData } from "../errors.ts";
import { DELETE, deadlineIn, kindIn, timeIn, ttlIn, userIn } from "./packed-columns.ts";

/** The bytes of a missing value or user. */
export const noBytes = new Uint8Array(0);

/** The stored form of a change. See `packed-columns.ts` for `put` and `user`. */
export interface RowContent {
  readonly seq: number;
  readonly revision: number;
  readonly key: Uint8Array;
  readonly put: number;
  readonly value: Uint8Array | null;
  readonly createRevision: number;
  readonly version: number;
  readonly lease: LeaseId;
  /** The user who made the change, "" for none; undefined in a table without this column. */
  readonly user?: string;
}

export interface ChangeRow extends RowContent {
  readonly checksum: number;
}

/**
 * The numeric columns of a change's row, in checksum order. The checksum then covers the key, a put's value,
 * and the user name if any. It detects corruption in older versions and deletes, which the state hash does
 * not cover.
 */
export type ChangeNumbers = readonly [
  seq: number,
  revision: number,
  put: number,
  createRevision: number,
  version: number,
  lease: LeaseId,
  keyBytes: number,
];

/** Returns the error for a corrupt change row. */
export function damagedChange(seq: number, file: string): CorruptData {
  return new CorruptData(`${file}: change ${seq} does not match its checksum`);
}

export function rowChecksum(row: RowContent): number {
  const { seq, revision, key, put, createRevision, version, lease, user = "" } = row;
  const numbers: ChangeNumbers = [seq, revision, put, createRevision, version, lease, key.length];
  return checksumOf(numbers, key, row.value ?? noBytes, user === "" ? noBytes : Buffer.from(user));
}

/**
 * Converts a verified row to a change, without `previous`. For a `LARGE_PUT`, the caller must supply the
 * value.
 */
export function toChange(row: RowContent, names: UserNames, largeValue: Uint8Array | undefined): Change {
  const { seq, revision, put, createRevision, version, lease, user = "" } = row;
  const numbers: ChangeNumbers = [seq, revision, put, createRevision, version, lease, row.key.length];
  const value = largeValue ?? valueFromBytes(row.value ?? noBytes);
  return changeOf(numbers, keyFromBytes(row.key), value, user, names);
}

/** Builds a change from the columns of its row. A delete ignores `value`. */
export function changeOf(
  numbers: ChangeNumbers,
  key: Key,
  value: Value,
  user: string,
  names: UserNames,
): Change {
  const [seq, revision, put, createRevision, version, lease] = numbers;
  const timeMs = timeIn(put);
  const name = names.shared(userIn(put, user));
  if (kindIn(put) === DELETE) {
    const deletedBy = name || undefined;
    return { seq, revision, key, entry: undefined, previous: undefined, deletedBy, deletedAtMs: timeMs };
  }
  const ttlMs = ttlIn(put, user);
  const deadlineMs = deadlineIn(put, user);
  const entry = {
    key,
    value,
    createRevision,
    modRevision: revision,
    version,
    lease,
    timeMs,
    ttlMs,
    deadlineMs,
  };
  return { seq, revision, key, entry: attributed(entry, name), previous: undefined };
}
