import { ErrorCode } from "./gen/quorate/v1/types_pb.ts";

/** The codes that servers return. They have numbers on the wire. */
export type WireErrorCode = Exclude<keyof typeof ErrorCode, "UNSPECIFIED">;

/** The codes that only clients create. They have no number on the wire. */
type ClientErrorCode = "COMPARE_FAILED" | "INVALID_DOCUMENT" | "JOB_FAILED" | "CLOSED";

/**
 * The text of a HISTORY_CHANGED error from a cluster that lost writes but kept its history ID. The SDK of
 * 0.8.0 recognises this case only by this text, so it must not change yet.
 */
export const rollbackMessage = "the cluster has lost acknowledged writes";

/** What an error code means, and what to do about it. */
export interface ErrorDefinition {
  /**
   * What this code says about the mutation that failed with it.
   *
   * - `refused`: this attempt changed nothing. An earlier attempt may have.
   * - `decided`: the state machine rejected it. The session stores the rejection under the mutation's
   *   sequence number, so no attempt changed anything.
   * - `unknown`: it may have been applied. The SDK reports this as `OutcomeUnknown`.
   */
  readonly mutation: "refused" | "decided" | "unknown";
  /**
   * Whether the error is temporary.
   *
   * - `automatic`: yes, and the SDK retries until the call's timeout.
   * - `later`: perhaps, and the caller decides whether to retry.
   * - `never`: the same call keeps failing until its cause is fixed.
   */
  readonly retry: "automatic" | "later" | "never";
  /** The gRPC status of a call that fails with this code; undefined for codes that only clients create. */
  readonly grpcStatus:
    | "ALREADY_EXISTS"
    | "CANCELLED"
    | "DEADLINE_EXCEEDED"
    | "FAILED_PRECONDITION"
    | "INTERNAL"
    | "INVALID_ARGUMENT"
    | "NOT_FOUND"
    | "OUT_OF_RANGE"
    | "PERMISSION_DENIED"
    | "RESOURCE_EXHAUSTED"
    | "UNAUTHENTICATED"
    | "UNAVAILABLE"
    | "UNKNOWN"
    | undefined;
  /** The exit code of the `quorate` CLI, as documented in its help. */
  readonly exitCode: 1 | 2 | 3 | 4 | 5 | 7 | 8;
  /** A short description of the error. */
  readonly meaning: string;
  /** The recommended action, as a sentence fragment. Undefined if the error messages already include it. */
  readonly remedy: string | undefined;
}

/**
 * Every error code, defined once. The SDK's classes, the server's gRPC statuses, the command line's exit
 * codes and advice, and `docs/reference/errors.md` are derived from it.
 */
export const errorDefinitions = {
  INVALID_ARGUMENT: {
    mutation: "refused",
    retry: "never",
    grpcStatus: "INVALID_ARGUMENT",
    exitCode: 2,
    meaning: "an argument is missing, malformed or out of range",
    remedy: undefined,
  },
  TOO_LARGE: {
    mutation: "refused",
    retry: "never",
    grpcStatus: "INVALID_ARGUMENT",
    exitCode: 2,
    meaning: "a value, request or transaction exceeds its size limit",
    remedy: undefined,
  },
  LEASE_NOT_FOUND: {
    mutation: "decided",
    retry: "never",
    grpcStatus: "NOT_FOUND",
    exitCode: 1,
    meaning: "the lease expired, was revoked, or never existed",
    remedy: "grant a new lease",
  },
  LEASE_EXISTS: {
    mutation: "decided",
    retry: "never",
    grpcStatus: "ALREADY_EXISTS",
    exitCode: 1,
    meaning: "a lease with this ID already exists",
    remedy: "choose another ID, or let the server generate one",
  },
  SESSION_EXPIRED: {
    mutation: "refused",
    retry: "never",
    grpcStatus: "FAILED_PRECONDITION",
    exitCode: 5,
    meaning: "the client was disconnected for longer than its session's TTL, or the session was revoked",
    remedy: "the session's locks and keys were deleted: start again",
  },
  SEQUENCE_FORGOTTEN: {
    mutation: "unknown",
    retry: "never",
    grpcStatus: "FAILED_PRECONDITION",
    exitCode: 1,
    meaning: "the client already acknowledged the result of this mutation, so the session discarded it",
    remedy: undefined,
  },
  FENCED: {
    mutation: "decided",
    retry: "never",
    grpcStatus: "FAILED_PRECONDITION",
    exitCode: 5,
    meaning: "the fencing token is stale: the lock or leadership is no longer held under it",
    remedy: "acquire the lock or leadership again",
  },
  COMPACTED: {
    mutation: "refused",
    retry: "never",
    grpcStatus: "OUT_OF_RANGE",
    exitCode: 1,
    meaning:
      "a read or watch requested a revision that was compacted: start from the current state, or keep more history",
    remedy:
      "older values remain only in backups: see `quorate runbook deleted-keys`; for a watch, pass --initial or --relist",
  },
  FUTURE_REVISION: {
    mutation: "refused",
    retry: "later",
    grpcStatus: "OUT_OF_RANGE",
    exitCode: 1,
    meaning: "the requested revision is newer than the node's current revision",
    remedy: undefined,
  },
  NO_QUORUM: {
    mutation: "refused",
    retry: "automatic",
    grpcStatus: "UNAVAILABLE",
    exitCode: 3,
    meaning: "the node cannot reach a leader that has a quorum",
    remedy:
      "a majority of the nodes must be running and able to reach each other; see `quorate status`. Until then only serializable reads are served",
  },
  OUTCOME_UNKNOWN: {
    mutation: "unknown",
    retry: "automatic",
    grpcStatus: "UNKNOWN",
    exitCode: 4,
    meaning: "no response arrived, so it is unknown whether the change was applied",
    remedy:
      "the change may or may not have been made: check the key (`quorate history KEY`) or `quorate member list` before you retry",
  },
  OVERLOADED: {
    mutation: "refused",
    retry: "automatic",
    grpcStatus: "RESOURCE_EXHAUSTED",
    exitCode: 3,
    meaning: "requests arrive faster than they complete: a bounded queue is full at the client or the server",
    remedy: "retry after a delay",
  },
  UNAVAILABLE: {
    mutation: "refused",
    retry: "automatic",
    grpcStatus: "UNAVAILABLE",
    exitCode: 3,
    meaning: "no endpoint can be reached, or the node is starting or stopping",
    remedy:
      "check --endpoints and that the nodes are running (`quorate dev` starts a local cluster), or raise --timeout. `quorate doctor` checks each node",
  },
  DEADLINE_EXCEEDED: {
    mutation: "refused",
    retry: "later",
    grpcStatus: "DEADLINE_EXCEEDED",
    exitCode: 3,
    meaning: "a lock stayed busy, another wait timed out, or no response arrived in time",
    remedy:
      "if no node responded, check --endpoints and that the nodes are running (`quorate dev` starts a local cluster), or raise --timeout. `quorate doctor` checks each node",
  },
  CANCELLED: {
    mutation: "refused",
    retry: "never",
    grpcStatus: "CANCELLED",
    exitCode: 1,
    meaning: "the caller's signal was aborted, or a watcher did not read its pending events in time",
    remedy: undefined,
  },
  INTERNAL: {
    mutation: "unknown",
    retry: "never",
    grpcStatus: "INTERNAL",
    exitCode: 1,
    meaning: "the server has a bug, or sent a response that violates the protocol",
    remedy: undefined,
  },
  MEMBERSHIP_REFUSED: {
    mutation: "refused",
    retry: "never",
    grpcStatus: "FAILED_PRECONDITION",
    exitCode: 1,
    meaning: "this membership change or leadership transfer is not possible in the current state",
    remedy: undefined,
  },
  QUOTA_EXCEEDED: {
    mutation: "decided",
    retry: "never",
    grpcStatus: "RESOURCE_EXHAUSTED",
    exitCode: 1,
    meaning: "the put or transaction would exceed the quota of the subtree that the message names",
    remedy: "`quorate quota ls` shows the quotas and their usage",
  },
  SPACE_EXCEEDED: {
    mutation: "decided",
    retry: "never",
    grpcStatus: "RESOURCE_EXHAUSTED",
    exitCode: 1,
    meaning: "the store is full: delete keys, or raise --space-bytes-max on every node",
    remedy:
      "`quorate stat` shows the usage, or that the nodes are low on disk space or memory; deleted keys count until their history is compacted, shortly afterwards",
  },
  SESSION_FULL: {
    mutation: "refused",
    retry: "automatic",
    grpcStatus: "RESOURCE_EXHAUSTED",
    exitCode: 1,
    meaning: "the session has stored the maximum number of results for retries",
    remedy: "the client acknowledges finished operations to free space: retry after a delay",
  },
  LEASES_EXCEEDED: {
    mutation: "decided",
    retry: "never",
    grpcStatus: "RESOURCE_EXHAUSTED",
    exitCode: 1,
    meaning: "the cluster has reached its limit of leases and sessions",
    remedy:
      "`quorate lease ls` lists them, which helps to find a client that leaks leases; revoke some, or wait until they expire",
  },
  KEY_NOT_FOUND: {
    mutation: "decided",
    retry: "never",
    grpcStatus: "NOT_FOUND",
    exitCode: 1,
    meaning: "the put asked to keep the value or lease of a key, but the key does not exist",
    remedy: undefined,
  },
  HISTORY_CHANGED: {
    mutation: "refused",
    retry: "never",
    grpcStatus: "FAILED_PRECONDITION",
    exitCode: 7,
    meaning:
      "the cluster lost its data and was recreated, or the endpoints belong to another cluster: correct the endpoints, or connect again",
    remedy:
      "`quorate status` shows the history ID of each node; read again without --history and without revisions from the old cluster",
  },
  UNAUTHENTICATED: {
    mutation: "refused",
    retry: "never",
    grpcStatus: "UNAUTHENTICATED",
    exitCode: 8,
    meaning: "the cluster requires authentication, and the call has no valid token or certificate",
    remedy:
      "pass a token with --token, QUORATE_TOKEN or a context; `quorate login` exchanges a password for one, and an administrator can run `quorate token create`",
  },
  PERMISSION_DENIED: {
    mutation: "decided",
    retry: "never",
    grpcStatus: "PERMISSION_DENIED",
    exitCode: 8,
    meaning: "the user lacks a permission that the call requires",
    remedy:
      "an administrator can check the deciding rule with `quorate auth can`, and change the user's roles",
  },
  COMPARE_FAILED: {
    mutation: "refused",
    retry: "never",
    grpcStatus: undefined,
    exitCode: 1,
    meaning: "the condition of a conditional put or delete was false",
    remedy: undefined,
  },
  INVALID_DOCUMENT: {
    mutation: "refused",
    retry: "never",
    grpcStatus: undefined,
    exitCode: 1,
    meaning: "a configuration document does not match its schema",
    remedy: undefined,
  },
  JOB_FAILED: {
    mutation: "unknown",
    retry: "never",
    grpcStatus: undefined,
    exitCode: 1,
    meaning: "the function of a job or a partition threw the error in `cause`",
    remedy: undefined,
  },
  CLOSED: {
    mutation: "refused",
    retry: "never",
    grpcStatus: undefined,
    exitCode: 1,
    meaning: "the client was closed before or during the call",
    remedy: undefined,
  },
} as const satisfies Readonly<Record<WireErrorCode | ClientErrorCode, ErrorDefinition>>;

/** Whether `name` is a server error code known to this version. */
export function isWireErrorCode(name: string | undefined): name is WireErrorCode {
  return name !== undefined && Object.hasOwn(ErrorCode, name) && Object.hasOwn(errorDefinitions, name);
}

const codeNames = new Map<number, string>(Object.entries(ErrorCode).map(([name, number]) => [number, name]));

/**
 * Converts a numeric wire code to its name. Returns undefined for UNSPECIFIED and for codes added in newer
 * versions.
 */
export function wireErrorCode(number: ErrorCode): WireErrorCode | undefined {
  const name = codeNames.get(number);
  return isWireErrorCode(name) ? name : undefined;
}
