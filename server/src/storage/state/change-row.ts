import { keyFromBytes, valueFromBytes } from "../../codec/bytes.js";
import { attributed, type Change } from "../../state-machine/keys/entry.js";
import type { Key } from "../../state-machine/keys/key.js";
import type { UserNames } from "../../state-machine/keys/user-names.js";
import type { LeaseId } from "../../state-machine/leases/lease-id.js";
import { checksumOf } from "../checksum.js";
import { CorruptData } from "../errors.js";

/** The bytes of a missing value or user. */
export const noBytes = new Uint8Array(0);

/** The kinds of change. The row of a `LARGE_PUT` has a reference in place of the value. */
export const DELETE = 0;
export const PUT = 1;
export const LARGE_PUT = 2;

/**
 * The column `put` holds the kind of change plus this multiple of its time. Release 0.7.0 inserts rows by
 * position, so a further column would prevent a rollback before the cluster has reached feature level 16.
 */
export const TIME_FACTOR = 4;

/** Returns the value of the column `put`. */
export function putColumnOf({ put, timeMs = 0 }: RowContent): number {
  return put + TIME_FACTOR * timeMs;
}

/** The stored form of a change. */
export interface RowContent {
  readonly seq: number;
  readonly revision: number;
  readonly key: Uint8Array;
  readonly put: number;
  /** Unix time in milliseconds; 0 for none. */
  readonly timeMs?: number;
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
  const { seq, revision, key, createRevision, version, lease, user = "" } = row;
  const numbers: ChangeNumbers = [
    seq,
    revision,
    putColumnOf(row),
    createRevision,
    version,
    lease,
    key.length,
  ];
  return checksumOf(numbers, key, row.value ?? noBytes, user === "" ? noBytes : Buffer.from(user));
}

/**
 * Converts a verified row to a change, without `previous`. For a `LARGE_PUT`, the caller must supply the
 * value.
 */
export function toChange(row: RowContent, names: UserNames, largeValue: Uint8Array | undefined): Change {
  const { seq, revision, put, createRevision, version, lease, user = "" } = row;
  const key = keyFromBytes(row.key);
  const timeMs = row.timeMs || undefined;
  if (put === DELETE) return deletion(seq, revision, key, names.shared(user), timeMs);
  const value = largeValue ?? valueFromBytes(row.value ?? noBytes);
  const entry = { key, value, createRevision, modRevision: revision, version, lease, timeMs };
  return { seq, revision, key, entry: attributed(entry, names.shared(user)), previous: undefined };
}

/** Builds the change for a delete. `user` is "" if none was recorded. */
export function deletion(
  seq: number,
  revision: number,
  key: Key,
  user: string,
  deletedAtMs: number | undefined,
): Change {
  return {
    seq,
    revision,
    key,
    entry: undefined,
    previous: undefined,
    deletedBy: user || undefined,
    deletedAtMs,
  };
}
