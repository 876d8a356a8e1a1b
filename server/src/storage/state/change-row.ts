import { keyFromBytes, valueFromBytes } from "../../codec/bytes.js";
import { attributed, type Change } from "../../state-machine/keys/entry.js";
import type { Key } from "../../state-machine/keys/key.js";
import type { UserNames } from "../../state-machine/keys/user-names.js";
import type { LeaseId } from "../../state-machine/leases/lease-id.js";
import { checksumOf } from "../checksum.js";
import { CorruptData } from "../errors.js";

/** The bytes of a missing value or user. */
export const noBytes = new Uint8Array(0);

/** The values of the column `put`. The row of a `LARGE_PUT` has a reference in place of the value. */
export const DELETE = 0;
export const PUT = 1;
export const LARGE_PUT = 2;

/** A change as its row holds it. */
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
 * The numbers of a change's row, in the order in which its checksum covers them. The key follows, then the
 * value of a put, and the name of the user if there is one. The state hash covers only current versions: the
 * checksum finds damage in older ones, and in deletes.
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

/** The error for a change whose row is not what was written. */
export function damagedChange(seq: number, file: string): CorruptData {
  return new CorruptData(`${file}: change ${seq} does not match its checksum`);
}

export function rowChecksum(row: RowContent): number {
  const { seq, revision, key, put, createRevision, version, lease, user = "" } = row;
  const numbers: ChangeNumbers = [seq, revision, put, createRevision, version, lease, key.length];
  return checksumOf(numbers, key, row.value ?? noBytes, user === "" ? noBytes : Buffer.from(user));
}

/** The change in a verified row, without `previous`. A `LARGE_PUT` needs its value. */
export function toChange(row: RowContent, names: UserNames, largeValue: Uint8Array | undefined): Change {
  const { seq, revision, put, createRevision, version, lease, user = "" } = row;
  const key = keyFromBytes(row.key);
  if (put === DELETE) return deletion(seq, revision, key, user, names);
  const value = largeValue ?? valueFromBytes(row.value ?? noBytes);
  const entry = { key, value, createRevision, modRevision: revision, version, lease };
  return { seq, revision, key, entry: attributed(entry, names.shared(user)), previous: undefined };
}

/** A delete by that user, "" for nobody. */
export function deletion(seq: number, revision: number, key: Key, user: string, names: UserNames): Change {
  const change = { seq, revision, key, entry: undefined, previous: undefined };
  return user === "" ? change : { ...change, deletedBy: names.shared(user) };
}
