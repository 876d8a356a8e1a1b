import { errorClass, OwnershipLost, withUnknownOutcome } from "./error-class.ts";
import type { LockWait } from "./lock-wait.ts";

export { type Outcome, OwnershipLost, QuorateError, type QuorateErrorCode } from "./error-class.ts";

// The public error classes, one per code in `errorDefinitions`. `wire-error.ts` fails to compile if one is
// missing. CompareFailed is defined in `kv/` because it carries an Entry.

/** An argument is missing, malformed or out of range. */
export class InvalidArgument extends errorClass("INVALID_ARGUMENT") {}

/** A value, request or transaction exceeds its size limit. */
export class TooLarge extends errorClass("TOO_LARGE") {}

/** The lease expired, was revoked, or never existed. */
export class LeaseNotFound extends errorClass("LEASE_NOT_FOUND") {}

/** A lease with this ID already exists. */
export class LeaseExists extends errorClass("LEASE_EXISTS") {}

/**
 * The session expired, and its keys and locks were deleted. The client opens a new session automatically. If
 * `reopenSession` is false, connect again.
 */
export class SessionExpired extends errorClass("SESSION_EXPIRED", OwnershipLost) {}

/** The client already acknowledged the result for this sequence number, and the server discarded it. */
export class SequenceForgotten extends errorClass("SEQUENCE_FORGOTTEN") {}

/** The fencing token is stale: the lock or leadership is no longer held under it. */
export class Fenced extends errorClass("FENCED", OwnershipLost) {}

/** The requested revision was compacted. */
export class Compacted extends errorClass("COMPACTED") {
  /** The compacted revision, the oldest that can still be read or watched from; 0 when unknown. */
  readonly revision: number;
  constructor(message: string, revision: number, options?: ErrorOptions) {
    super(message, options);
    this.revision = revision;
  }
}

/** The requested revision is newer than the current one. */
export class FutureRevision extends errorClass("FUTURE_REVISION") {
  /** The current revision of the responding node; 0 if unknown. */
  readonly revision: number;
  constructor(message: string, revision: number, options?: ErrorOptions) {
    super(message, options);
    this.revision = revision;
  }
}

/** The client could not reach a leader that has a quorum before the deadline. */
export class NoQuorum extends errorClass("NO_QUORUM") {}

/**
 * Identifies a mutation permanently, by its session and its number within that session. Plain data that you
 * can store anywhere.
 */
export interface MutationId {
  readonly sessionId: number;
  readonly sequence: number;
  /**
   * The session's history ID, if known. Under another history ID, the same numbers identify a different
   * mutation.
   */
  readonly history?: string | undefined;
  /** Authorizes outcome queries for the session, and nothing else. Absent if the session has no secret. */
  readonly proof?: string | undefined;
}

/** The mutation may or may not have been applied. It will not be sent again. */
export class OutcomeUnknown extends errorClass("OUTCOME_UNKNOWN") {
  /**
   * Pass this to `Quorate.outcome` to find out whether the mutation was applied. Undefined for a client
   * without a session. Also undefined for the release of a lock or leadership, because the client keeps
   * retrying the release, and querying its outcome would cancel it.
   */
  readonly mutation: MutationId | undefined;
  constructor(message: string, options?: ErrorOptions & { readonly mutation?: MutationId }) {
    super(message, options?.cause === undefined ? options : { cause: withUnknownOutcome(options.cause) });
    this.mutation = options?.mutation;
  }
}

/** A queue in the client or server is full, or the user has exceeded the request rate limit. */
export class Overloaded extends errorClass("OVERLOADED") {
  /**
   * Milliseconds after which to try again, according to the server; 0 when unknown. The client itself retries
   * until the call's timeout.
   */
  readonly retryAfterMs: number;
  constructor(message: string, options?: ErrorOptions & { readonly retryAfterMs?: number }) {
    super(message, options);
    this.retryAfterMs = options?.retryAfterMs ?? 0;
  }
}

/** No endpoint could be reached, or the node is starting or stopping. */
export class Unavailable extends errorClass("UNAVAILABLE") {}

/** The deadline expired before a response arrived. */
export class DeadlineExceeded extends errorClass("DEADLINE_EXCEEDED") {
  /** For a wait for a lock, permit or leadership: who held it, or that no node responded. */
  declare readonly wait?: LockWait;
}

/** The caller's signal was aborted; its reason is the `cause`. */
export class Cancelled extends errorClass("CANCELLED") {}

/** A bug in the server, or a response that violates the protocol. */
export class Internal extends errorClass("INTERNAL") {}

/**
 * This change of the membership or the leader is not possible now. The message says why and what to do first.
 */
export class MembershipRefused extends errorClass("MEMBERSHIP_REFUSED") {}

/** The put or transaction would exceed the quota of a subtree. The message names path and limit. */
export class QuotaExceeded extends errorClass("QUOTA_EXCEEDED") {}

/** The put or transaction would exceed the cluster's storage limit. Delete keys and compact to free space. */
export class SpaceExceeded extends errorClass("SPACE_EXCEEDED") {}

/**
 * The session has stored the maximum number of results for retries. The client acknowledges finished
 * operations and retries.
 */
export class SessionFull extends errorClass("SESSION_FULL") {}

/**
 * The cluster has reached its limit of leases and sessions. Retry after some have expired or been revoked.
 */
export class LeasesExceeded extends errorClass("LEASES_EXCEEDED") {}

/** A put asked to keep the value or lease of a key, but the key does not exist. */
export class KeyNotFound extends errorClass("KEY_NOT_FOUND") {}

/**
 * The cluster's history ID has changed: it lost its data or was restored from a backup, or the endpoints
 * belong to another cluster. Earlier revisions, leases and fencing tokens are invalid. Connect again and
 * reload all data.
 */
export class HistoryChanged extends errorClass("HISTORY_CHANGED") {
  /**
   * Whether the client's own cluster has lost writes but kept its history ID, as opposed to another history
   * responding. That is final: the cluster will reuse the lost revisions.
   */
  readonly hasLostWrites: boolean;
  constructor(message: string, options?: ErrorOptions & { readonly hasLostWrites?: boolean }) {
    super(message, options);
    const cause = options?.cause;
    this.hasLostWrites = options?.hasLostWrites || (cause instanceof HistoryChanged && cause.hasLostWrites);
  }
}

/** Authentication is on, and the client has no valid token or certificate. */
export class Unauthenticated extends errorClass("UNAUTHENTICATED") {}

/** The client's user lacks a permission that the call requires. */
export class PermissionDenied extends errorClass("PERMISSION_DENIED") {}

/** A validation error in a document. */
export interface DocumentIssue {
  /** The name of the document. */
  readonly document: string;
  /** The path to the invalid value, for example `["pool", "max"]`; empty for the document itself. */
  readonly path: readonly string[];
  readonly message: string;
}

/**
 * The documents of a configuration, either being published or read from the cluster, do not match their
 * schemas.
 */
export class InvalidDocument extends errorClass("INVALID_DOCUMENT") {
  /** The validation errors; never empty. */
  readonly issues: readonly DocumentIssue[];
  /** The revision of the invalid documents that were read; undefined if they were being published. */
  readonly revision: number | undefined;
  constructor(message: string, issues: readonly DocumentIssue[], revision: number | undefined) {
    super(message);
    this.issues = issues;
    this.revision = revision;
  }
}

/**
 * The function of a job or a partition threw an error of its own. `onFailure` receives that as the `cause`.
 *
 * A job's or a consumer's function can also throw this error to give a reason. The cluster stores its message
 * with the failure, but only the name and the code of any other error.
 */
export class JobFailed extends errorClass("JOB_FAILED") {
  override readonly outcome = "unknown";
}

/** The client was closed before or during the call. */
export class Closed extends errorClass("CLOSED") {}
