import type { Entry } from "../keys/entry.ts";
import type { Key } from "../keys/key.ts";
import type { LeaseId } from "../leases/lease-id.ts";

/** What a command or a read returned. */
export type Result =
  ErrorResult | PutResult | DeleteResult | TxnResult | RangeResult | GrantResult | DoneResult;

/** The error codes that the state machine returns. A rejected command changes nothing. */
export const rejectionCodes = [
  "INVALID_ARGUMENT",
  "LEASE_NOT_FOUND",
  "LEASE_EXISTS",
  "SESSION_EXPIRED",
  "SEQUENCE_FORGOTTEN",
  "FENCED",
  "COMPACTED",
  "FUTURE_REVISION",
  "MEMBERSHIP_REFUSED",
  "QUOTA_EXCEEDED",
  "SPACE_EXCEEDED",
  "SESSION_FULL",
  "LEASES_EXCEEDED",
  "KEY_NOT_FOUND",
  "PERMISSION_DENIED",
  "TOO_LARGE",
  "OVERLOADED",
] as const;

/** An error code returned by the state machine. */
export type RejectionCode = (typeof rejectionCodes)[number];

export interface ErrorResult {
  readonly kind: "error";
  readonly code: RejectionCode;
  readonly message: string;
  /** COMPACTED: the lowest readable revision. FUTURE_REVISION: the current one. Otherwise 0. */
  readonly revision: number;
}

export interface PutResult {
  readonly kind: "put";
  readonly revision: number;
  /** The key written. */
  readonly key: Key;
  readonly previous: Entry | undefined;
  /** The lease that a put with a TTL created. */
  readonly lease?: number;
  /** Only for a put with `lock`: whether the entry held its lock when it was created. */
  readonly holdsLock?: boolean;
}

export interface DeleteResult {
  readonly kind: "delete";
  readonly revision: number;
  readonly deleted: number;
  /** The deleted entries, if they were requested. */
  readonly previous: readonly Entry[];
}

export interface TxnResult {
  readonly kind: "txn";
  readonly succeeded: boolean;
  readonly revision: number;
  readonly results: readonly Result[];
}

export interface RangeResult {
  readonly kind: "range";
  /** The store's revision at which the read was made. */
  readonly revision: number;
  readonly entries: readonly RangeEntry[];
  /** Whether the limit truncated the result. */
  readonly more: boolean;
  /**
   * How many entries the range has, whatever the limit. For children and `uncounted` ranges: how many were
   * returned.
   */
  readonly count: number;
  /** Whether `entries` is cached and shared with other responses. */
  readonly isKept?: true;
}

/** An entry in a range, or a child of a directory. */
export interface RangeEntry {
  readonly key: Key;
  /** Absent for a directory that is not itself a key. */
  readonly entry: Entry | undefined;
  /**
   * The number of this child's own children; 0 in a flat range. Undefined if it has children but the range is
   * `uncounted`.
   */
  readonly childCount: number | undefined;
}

export interface GrantResult {
  readonly kind: "grant";
  readonly lease: LeaseId;
  readonly ttlMs: number;
}

/** The result of commands that have no specific result type. */
export interface DoneResult {
  readonly kind: "done";
  readonly revision: number;
}
