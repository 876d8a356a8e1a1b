import { status } from "@grpc/grpc-js";
import type { WireErrorCode } from "#proto";
import { DifferentUsers, enabledMeanwhile, unidentified } from "../../operations/auth/callers.ts";

/** An error with the same status code and message as in etcd. Clients match on both. */
export class EtcdError extends Error {
  override readonly name = "EtcdError";
  readonly code: status;
  /** The code of the same failure in the native API, which the audit log and the metrics use. */
  readonly outcome: WireErrorCode;

  constructor(code: status, text: string, outcome: WireErrorCode = "INVALID_ARGUMENT") {
    super(text);
    this.code = code;
    this.outcome = outcome;
  }
}

const {
  INVALID_ARGUMENT,
  NOT_FOUND,
  OUT_OF_RANGE,
  FAILED_PRECONDITION,
  RESOURCE_EXHAUSTED,
  UNAVAILABLE,
  UNAUTHENTICATED,
  PERMISSION_DENIED,
  UNIMPLEMENTED,
  UNKNOWN,
  CANCELLED,
} = status;

type KnownError = readonly [code: status, text: string, outcome?: WireErrorCode];

/** The errors that etcd clients recognize by their messages. */
export const etcdErrors = {
  emptyKey: [INVALID_ARGUMENT, "etcdserver: key is not provided"],
  keyNotFound: [INVALID_ARGUMENT, "etcdserver: key not found", "KEY_NOT_FOUND"],
  valueProvided: [INVALID_ARGUMENT, "etcdserver: value is provided"],
  leaseProvided: [INVALID_ARGUMENT, "etcdserver: lease is provided"],
  invalidSortOption: [INVALID_ARGUMENT, "etcdserver: invalid sort option"],
  invalidCompare: [INVALID_ARGUMENT, "etcdserver: invalid compare in txn request"],
  tooManyOps: [INVALID_ARGUMENT, "etcdserver: too many operations in txn request", "TOO_LARGE"],
  duplicateKey: [INVALID_ARGUMENT, "etcdserver: duplicate key given in txn request"],
  requestTooLarge: [INVALID_ARGUMENT, "etcdserver: request is too large", "TOO_LARGE"],
  compacted: [OUT_OF_RANGE, "etcdserver: mvcc: required revision has been compacted", "COMPACTED"],
  futureRevision: [
    OUT_OF_RANGE,
    "etcdserver: mvcc: required revision is a future revision",
    "FUTURE_REVISION",
  ],
  noSpace: [RESOURCE_EXHAUSTED, "etcdserver: mvcc: database space exceeded", "SPACE_EXCEEDED"],
  leaseNotFound: [NOT_FOUND, "etcdserver: requested lease not found", "LEASE_NOT_FOUND"],
  leaseExists: [FAILED_PRECONDITION, "etcdserver: lease already exists", "LEASE_EXISTS"],
  leaseTtlTooLarge: [OUT_OF_RANGE, "etcdserver: too large lease TTL"],
  tooManyRequests: [RESOURCE_EXHAUSTED, "etcdserver: too many requests", "OVERLOADED"],
  permissionDenied: [PERMISSION_DENIED, "etcdserver: permission denied", "PERMISSION_DENIED"],
  userEmpty: [INVALID_ARGUMENT, "etcdserver: user name is empty"],
  userExists: [FAILED_PRECONDITION, "etcdserver: user name already exists"],
  userNotFound: [FAILED_PRECONDITION, "etcdserver: user name not found"],
  roleEmpty: [INVALID_ARGUMENT, "etcdserver: role name is empty"],
  roleExists: [FAILED_PRECONDITION, "etcdserver: role name already exists"],
  roleNotFound: [FAILED_PRECONDITION, "etcdserver: role name not found"],
  roleNotGranted: [FAILED_PRECONDITION, "etcdserver: role is not granted to the user"],
  permissionNotGiven: [INVALID_ARGUMENT, "etcdserver: permission not given"],
  permissionNotGranted: [FAILED_PRECONDITION, "etcdserver: permission is not granted to the role"],
  rootUserMissing: [FAILED_PRECONDITION, "etcdserver: root user does not exist"],
  rootRoleMissing: [FAILED_PRECONDITION, "etcdserver: root user does not have root role"],
  // etcd enables authentication even if root has no password, which locks the operator out.
  rootPasswordMissing: [
    FAILED_PRECONDITION,
    "etcdserver: root user has no password and could not log in: set one first with `etcdctl user passwd root`",
  ],
  invalidAuthManagement: [INVALID_ARGUMENT, "etcdserver: invalid auth management"],
  authFailed: [
    INVALID_ARGUMENT,
    "etcdserver: authentication failed, invalid user ID or password",
    "UNAUTHENTICATED",
  ],
  authNotEnabled: [FAILED_PRECONDITION, "etcdserver: authentication is not enabled"],
  invalidAuthToken: [UNAUTHENTICATED, "etcdserver: invalid auth token", "UNAUTHENTICATED"],
  noLeader: [UNAVAILABLE, "etcdserver: no leader", "NO_QUORUM"],
  timeout: [UNAVAILABLE, "etcdserver: request timed out", "OUTCOME_UNKNOWN"],
  stopped: [UNAVAILABLE, "etcdserver: server stopped", "UNAVAILABLE"],
  memberNotFound: [NOT_FOUND, "etcdserver: member not found", "MEMBERSHIP_REFUSED"],
  memberNotLearner: [
    FAILED_PRECONDITION,
    "etcdserver: can only promote a learner member",
    "MEMBERSHIP_REFUSED",
  ],
  learnerNotReady: [
    FAILED_PRECONDITION,
    "etcdserver: can only promote a learner member which is in sync with leader",
    "MEMBERSHIP_REFUSED",
  ],
  badLeaderTransferee: [FAILED_PRECONDITION, "etcdserver: bad leader transferee", "MEMBERSHIP_REFUSED"],
} as const satisfies Readonly<Record<string, KnownError>>;

/** Creates one of etcd's well-known errors. */
export function etcdError(name: keyof typeof etcdErrors): EtcdError {
  const [code, text, outcome]: KnownError = etcdErrors[name];
  return new EtcdError(code, text, outcome);
}

/** Returns the error for an unsupported call or field. `what` gives the reason. */
export function unimplemented(what: string): EtcdError {
  return new EtcdError(UNIMPLEMENTED, `quorate: ${what}`);
}

/** Returns the error for a response that exceeds a size limit. */
export function responseTooLarge({ message }: { readonly message: string }): EtcdError {
  return new EtcdError(RESOURCE_EXHAUSTED, `etcdserver: ${message}`, "TOO_LARGE");
}

/**
 * The error for an applied write whose response is too large. etcd clients get the same status from gRPC in
 * that case.
 */
export function appliedButTooLarge(): EtcdError {
  return new EtcdError(
    RESOURCE_EXHAUSTED,
    "etcdserver: the request was applied, but its response is too large to send: read the values in pages instead of returning them from a write",
    "OUTCOME_UNKNOWN",
  );
}

/** Uses the status of a wrong password, because UNAUTHENTICATED would make clients log in repeatedly. */
export function tooManyPasswords({ message }: { readonly message: string }): EtcdError {
  return new EtcdError(INVALID_ARGUMENT, `etcdserver: authentication failed, ${message}`, "UNAUTHENTICATED");
}

/** etcd's error for a native error code. Other codes keep their more specific message. */
const counterparts: Readonly<Partial<Record<WireErrorCode, keyof typeof etcdErrors>>> = {
  TOO_LARGE: "requestTooLarge",
  LEASE_NOT_FOUND: "leaseNotFound",
  LEASE_EXISTS: "leaseExists",
  COMPACTED: "compacted",
  FUTURE_REVISION: "futureRevision",
  NO_QUORUM: "noLeader",
  // After this error, clients retry only idempotent requests.
  OUTCOME_UNKNOWN: "timeout",
  OVERLOADED: "tooManyRequests",
  SPACE_EXCEEDED: "noSpace",
  KEY_NOT_FOUND: "keyNotFound",
  UNAUTHENTICATED: "invalidAuthToken",
  PERMISSION_DENIED: "permissionDenied",
};

const statuses: Readonly<Partial<Record<WireErrorCode, status>>> = {
  INVALID_ARGUMENT,
  UNAVAILABLE,
  CANCELLED,
  QUOTA_EXCEEDED: RESOURCE_EXHAUSTED,
  LEASES_EXCEEDED: RESOURCE_EXHAUSTED,
  MEMBERSHIP_REFUSED: FAILED_PRECONDITION,
};

/** Translates a failure for etcd's clients. */
export function etcdErrorOf(problem: { readonly code: WireErrorCode; readonly message: string }): EtcdError {
  const { code, message } = problem;
  if (problem === unidentified) return new EtcdError(...etcdErrors.userEmpty, code);
  // After UNAVAILABLE, clientv3 logs in and resumes its watches. UNAUTHENTICATED would end them permanently.
  if (problem === enabledMeanwhile) return new EtcdError(UNAVAILABLE, `etcdserver: ${message}`, code);
  // After "invalid auth token", clients would log in repeatedly.
  if (problem instanceof DifferentUsers)
    return new EtcdError(PERMISSION_DENIED, `etcdserver: ${message}`, code);
  const counterpart = counterparts[code];
  if (counterpart !== undefined) return etcdError(counterpart);
  return new EtcdError(statuses[code] ?? UNKNOWN, `etcdserver: ${message}`, code);
}

/**
 * The status that ends a gRPC stream. Every temporary failure maps to UNAVAILABLE, the only status after
 * which clientv3 reopens a watch stream. It does not reopen after "no leader", which etcd sends only to
 * streams that require a leader.
 */
export function asStreamError(error: EtcdError, needsLeader: boolean): EtcdError {
  const { outcome } = error;
  if (outcome === "OVERLOADED") return new EtcdError(UNAVAILABLE, "etcdserver: overloaded", outcome);
  if (outcome !== "NO_QUORUM" || needsLeader) return error;
  return new EtcdError(
    UNAVAILABLE,
    "etcdserver: request timed out, possibly due to connection lost",
    outcome,
  );
}
