import { type Change, timeOfChange } from "../../state-machine/keys/entry.ts";
import type { LeaseId } from "../../state-machine/leases/lease-id.ts";
import type { RowContent } from "./change-row.ts";
import { DELETE, PUT, putColumn, userColumn } from "./packed-columns.ts";

/** Changes in one buffer, which moves to another thread without a copy. */
export interface PackedChanges {
  readonly count: number;
  /** The numeric fields of all changes, followed by their keys and values. */
  readonly buffer: ArrayBuffer;
  /** User names and large lease IDs, indexed by the change's position; undefined for a change without one. */
  readonly users: readonly (string | undefined)[];
  readonly largeLeases: readonly (LeaseId | undefined)[];
}

/** Seq, revision, create revision, version, lease, the column `put`, bytes of the key, and bytes of the value or -1. */
const NUMBERS = 8;

export function packChanges(changes: readonly Change[]): PackedChanges {
  const count = changes.length;
  let end = count * NUMBERS * Float64Array.BYTES_PER_ELEMENT;
  const size = changes.reduce((sum, { key, entry }) => sum + key.length + (entry?.value.length ?? 0), end);
  const bytes = Buffer.allocUnsafeSlow(size);
  const numbers = new Float64Array(bytes.buffer, 0, count * NUMBERS);
  const users: string[] = [];
  const largeLeases: LeaseId[] = [];
  changes.forEach((change, row) => {
    const { seq, revision, key, entry, deletedBy } = change;
    const lease = entry?.lease ?? 0;
    let at = row * NUMBERS;
    numbers[at++] = seq;
    numbers[at++] = revision;
    numbers[at++] = entry?.createRevision ?? 0;
    numbers[at++] = entry?.version ?? 0;
    numbers[at++] = typeof lease === "number" ? lease : 0;
    numbers[at++] = putColumn(entry === undefined ? DELETE : PUT, timeOfChange(change), entry?.ttlMs);
    numbers[at++] = key.length;
    numbers[at] = entry?.value.length ?? -1;
    if (typeof lease !== "number") largeLeases[row] = lease;
    const user = userColumn(entry?.user ?? deletedBy ?? "", entry?.ttlMs, entry?.deadlineMs);
    if (user !== "") users[row] = user;
    end += bytes.write(key, end, "latin1");
    const value = entry?.value ?? "";
    if (typeof value === "string") bytes.write(value, end, "latin1");
    else bytes.set(value, end);
    end += value.length;
  });
  return { count, buffer: bytes.buffer, users, largeLeases };
}

/** Unpacks changes into rows, whose keys and values are views of the buffer. */
export function* unpackChanges({ count, buffer, users, largeLeases }: PackedChanges): Generator<RowContent> {
  const numbers = new Float64Array(buffer, 0, count * NUMBERS);
  let at = 0;
  let end = numbers.byteLength;
  const number = (): number => numbers[at++] ?? 0;
  const bytes = (length: number): Uint8Array => {
    end += length;
    return new Uint8Array(buffer, end - length, length);
  };
  for (let row = 0; row < count; row += 1) {
    const seq = number();
    const revision = number();
    const createRevision = number();
    const version = number();
    const lease = number();
    const put = number();
    const key = bytes(number());
    const valueBytes = number();
    yield {
      seq,
      revision,
      key,
      put,
      value: valueBytes < 0 ? null : bytes(valueBytes),
      createRevision,
      version,
      lease: largeLeases[row] ?? lease,
      user: users[row] ?? "",
    };
  }
}
