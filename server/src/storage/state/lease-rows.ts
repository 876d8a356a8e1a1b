import type { Database } from "better-sqlite3";
import type { LeaseId } from "../../state-machine/leases/lease-id.ts";
import { checksumOf } from "../checksum.ts";
import { CorruptData } from "../errors.ts";
import { leaseIdIn } from "./state-tables.ts";

export const LOWEST_LEASE_ID = -(2n ** 63n);

interface LeaseRow {
  readonly id: LeaseId;
  readonly record: Buffer;
  readonly checksum: number;
}

/** @throws CorruptData if the row does not match its checksum. */
export function verifyLease(file: string, { id, record, checksum }: LeaseRow): void {
  if (checksumOf([id], record) !== checksum) {
    throw new CorruptData(`${file}: lease ${id} does not match its checksum`);
  }
}

/**
 * Yields the lease rows in order, starting at the given ID.
 * @throws CorruptData if a row is corrupt.
 */
export function* readLeaseRows(db: Database, file: string, from = LOWEST_LEASE_ID): Generator<LeaseRow> {
  const rows = db.prepare<[bigint], LeaseRow>(
    `SELECT ${leaseIdIn("id")} AS id, record, checksum FROM lease WHERE lease.id >= ? ORDER BY lease.id`,
  );
  let lowest = from;
  for (const row of rows.iterate(from)) {
    const { id } = row;
    verifyLease(file, row);
    if (BigInt(id) < lowest) throw new CorruptData(`${file}: lease ${id} is out of order`);
    lowest = BigInt(id) + 1n;
    yield row;
  }
}
