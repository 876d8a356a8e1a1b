import { keyFromBytes, valueFromBytes } from "../../codec/bytes.js";
import { attributed, type Change } from "../../state-machine/keys/entry.js";
import type { Key } from "../../state-machine/keys/key.js";
import type { UserNames } from "../../state-machine/keys/user-names.js";
import type { LeaseId } from "../../state-machine/leases/lease-id.js";
import { checksumOf } from "../checksum.js";
import { CorruptData } from "../errors.js";

/** The bytes of a missing value or user. */
export const noBytes = new Uint8Array(0);

/** A change as its row holds it. */
export interface ChangeRow {
  readonly seq: number;
  readonly revision: number;
  readonly key: Buffer;
  readonly put: number;
  readonly value: Buffer | null;
  readonly create_revision: number;
  readonly version: number;
  readonly lease: LeaseId;
  /** Of all columns before it, and of `user`. */
  readonly checksum: number;
  /** The user who made the change, "" for none; undefined in a table without this column. */
  readonly user?: string;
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

/**
 * The change in a row, without `previous`.
 * @throws CorruptData when the row is not what was written.
 */
export function toChange(row: ChangeRow, file: string, names: UserNames): Change {
  const { seq, revision, put, create_revision: createRevision, version, lease, user = "" } = row;
  const numbers: ChangeNumbers = [seq, revision, put, createRevision, version, lease, row.key.length];
  const checksum = checksumOf(numbers, row.key, row.value ?? noBytes, Buffer.from(user));
  if (checksum !== row.checksum) throw damagedChange(seq, file);
  const key = keyFromBytes(row.key);
  if (put === 0) return deletion(seq, revision, key, user, names);
  if (row.value === null) throw new CorruptData(`${file}: change ${seq} is a put without a value`);
  const value = valueFromBytes(row.value);
  const entry = { key, value, createRevision, modRevision: revision, version, lease };
  return { seq, revision, key, entry: attributed(entry, names.shared(user)), previous: undefined };
}

/** A delete by that user, "" for nobody. */
export function deletion(seq: number, revision: number, key: Key, user: string, names: UserNames): Change {
  const change = { seq, revision, key, entry: undefined, previous: undefined };
  return user === "" ? change : { ...change, deletedBy: names.shared(user) };
}
