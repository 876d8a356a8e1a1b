import type { ImportRequest } from "#proto";
import { fieldsOf } from "../arguments/option-reader.ts";
import { absolutePath, bytesOrText, flag, listOf, optional, positiveNumber } from "../arguments/readers.ts";
import { bounds } from "../bounds.ts";
import { type LeaseId, wireLeaseId } from "../kv/lease-id.ts";
import { leaseIdReader } from "../kv/option-readers.ts";

/** Keys and leases to import from another store with `importBatch`. */
export interface ImportBatch {
  /**
   * The revision at which the batch is applied. It must be above the store's revision, and at least as high
   * as every `modRevision`.
   */
  readonly revision: number;
  /** Up to 1,024 changes, each to a different key. */
  readonly changes: readonly ImportedChange[];
  /** Up to 1,024 leases. An existing lease keeps its keys, and gets the given TTL and remaining time. */
  readonly leases: readonly ImportedLease[];
}

/** The last change of a key in another store. */
export interface ImportedChange {
  readonly path: string;
  /** The revision of the change in that store. */
  readonly modRevision: number;
  /** Absent for a delete. */
  readonly put?: ImportedPut | undefined;
}

/** The state of a key after a put in another store. */
export interface ImportedPut {
  readonly value: string | Uint8Array;
  readonly createRevision: number;
  readonly version: number;
  /** The key's lease, which must already exist or be in the batch. Default: none. */
  readonly lease?: LeaseId | undefined;
  /** See `Entry.queued`. Default false. */
  readonly queued?: boolean | undefined;
}

/** A lease to import from another store. */
export interface ImportedLease {
  readonly id: LeaseId;
  /** Granted time to live, in milliseconds. */
  readonly ttlMs: number;
  /** Milliseconds until it expires without a keepalive. */
  readonly remainingMs: number;
}

const put = fieldsOf<ImportedPut>({
  value: bytesOrText,
  createRevision: positiveNumber,
  version: positiveNumber,
  lease: optional(leaseIdReader),
  queued: optional(flag),
});
const change = fieldsOf<ImportedChange>({
  path: absolutePath,
  modRevision: positiveNumber,
  put: optional(put),
});
const lease = fieldsOf<ImportedLease>({
  id: leaseIdReader,
  ttlMs: positiveNumber,
  remainingMs: positiveNumber,
});

/** Validates a batch. */
export const importBatch = fieldsOf<ImportBatch>({
  revision: positiveNumber,
  changes: listOf(change, bounds.importItemsMax),
  leases: listOf(lease, bounds.importItemsMax),
});

/** Builds the request for a validated batch. */
export function importRequest({ revision, changes, leases }: ImportBatch): ImportRequest {
  return {
    $typeName: "quorate.v1.ImportRequest",
    revision: BigInt(revision),
    changes: changes.map(({ path, modRevision, put: written }) => ({
      $typeName: "quorate.v1.ImportedChange",
      path,
      modRevision: BigInt(modRevision),
      put: written && {
        $typeName: "quorate.v1.ImportedPut",
        value: typeof written.value === "string" ? new TextEncoder().encode(written.value) : written.value,
        createRevision: BigInt(written.createRevision),
        version: BigInt(written.version),
        leaseId: wireLeaseId(written.lease ?? 0),
        ...(written.queued && { queued: true }),
      },
    })),
    leases: leases.map(({ id, ttlMs, remainingMs }) => ({
      $typeName: "quorate.v1.ImportedLease",
      leaseId: wireLeaseId(id),
      ttlMs: BigInt(ttlMs),
      remainingMs: BigInt(remainingMs),
    })),
  };
}
