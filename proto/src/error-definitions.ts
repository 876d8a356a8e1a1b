import { ErrorCode } from "./gen/quorate/v1/types_pb.js";

/** The codes that servers return. They have numbers on the wire. */
export type WireErrorCode = Exclude<keyof typeof ErrorCode, "UNSPECIFIED">;

/** The codes that only clients create. They have no number on the wire. */
type ClientErrorCode = "COMPARE_FAILED" | "INVALID_DOCUMENT" | "CLOSED";

/** What an error code means, and what to do about it. */
export interface ErrorDefinition {
  /**
   * What this code says about the mutation that failed with it.
   *
   * - `refused`: this attempt changed nothing. An earlier attempt may have.
   * - `decided`: the state machine refused it. The session stores the refusal under the mutation's sequence
   *   number, so no attempt changed anything.
   * - `unknown`: it may have been applied. The SDK turns the answer into `OutcomeUnknown`.
   */
  readonly mutation: "refused" | "decided" | "unknown";
  /**
   * Whether the error is temporary.
   *
   * - `automatic`: yes, and the SDK retries until the call's timeout.
   * - `later`: perhaps, and the caller decides whether to retry.
   * - `never`: the same call fails again until somebody changes something.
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
  /** The exit code of `quorate`. Its help says what each stands for. */
  readonly exitCode: 1 | 2 | 3 | 4 | 5 | 7 | 8;
  /** What happened, in a clause. */
  readonly meaning: string;
  /** What to do about it, in a clause; undefined if the error messages themselves say so. */
  readonly remedy: string | undefined;
}

/**
 * Every error code, defined once. The SDK's classes, the server's gRPC statuses, the command line's exit
 * codes and advice, and `docs/errors.md` are derived from it.
 */
export const errorDefinitions = {
  INVALID_ARGUMENT: {
    mutation: "refused",
    retry: "never",
    grpcStatus: "INVALID_ARGUMENT",
    exitCode: 2,
    meaning: "an argument is missing, malformed or out of its bounds",
    remedy: undefined,
  },
  TOO_LARGE: {
    mutation: "refused",
    retry: "never",
    grpcStatus: "INVALID_ARGUMENT",
    exitCode: 2,
    meaning: "a value, request or transaction is over its limit",
    remedy: undefined,
  },
  LEASE_NOT_FOUND: {
    mutation: "decided",
    retry: "never",
    grpcStatus: "NOT_FOUND",
    exitCode: 1,
    meaning: "the lease expired, was revoked, or never existed",
    remedy: "grant a new one",
  },
  LEASE_EXISTS: {
    mutation: "decided",
    retry: "never",
    grpcStatus: "ALREADY_EXISTS",
    exitCode: 1,
    meaning: "a lease of that id exists already",
    remedy: "choose another id, or none",
  },
  SESSION_EXPIRED: {
    mutation: "refused",
    retry: "never",
    grpcStatus: "FAILED_PRECONDITION",
    exitCode: 5,
    meaning: "the client was away for longer than its session's TTL, or the session was ended",
    remedy: "its locks and keys are gone: start again",
  },
  SEQUENCE_FORGOTTEN: {
    mutation: "unknown",
    retry: "never",
    grpcStatus: "FAILED_PRECONDITION",
    exitCode: 1,
    meaning: "the client had acknowledged the result of this mutation, so the session forgot it",
    remedy: undefined,
  },
  FENCED: {
    mutation: "decided",
    retry: "never",
    grpcStatus: "FAILED_PRECONDITION",
    exitCode: 5,
    meaning: "the lock or leadership that the fence names is not held under its token",
    remedy: "acquire the lock or leadership again",
  },
  COMPACTED: {
    mutation: "refused",
    retry: "never",
    grpcStatus: "OUT_OF_RANGE",
    exitCode: 1,
    meaning:
      "a read or watch asked for a revision that is no longer kept: begin with the current state, or keep more history",
    remedy:
      "history before that revision is gone: read without --revision, or watch with --initial or --relist",
  },
  FUTURE_REVISION: {
    mutation: "refused",
    retry: "later",
    grpcStatus: "OUT_OF_RANGE",
    exitCode: 1,
    meaning: "the asked revision has not happened yet, or not at this node",
    remedy: undefined,
  },
  NO_QUORUM: {
    mutation: "refused",
    retry: "automatic",
    grpcStatus: "UNAVAILABLE",
    exitCode: 3,
    meaning: "the asked node knows no leader that a majority follows",
    remedy:
      "a majority of the nodes must run and reach each other; see `quorate status`. Until then only reads with --consistency serializable are served",
  },
  OUTCOME_UNKNOWN: {
    mutation: "unknown",
    retry: "automatic",
    grpcStatus: "UNKNOWN",
    exitCode: 4,
    meaning: "no answer says whether the change was made",
    remedy:
      "the change may or may not have been made: look before making it anew, at the key (`quorate history KEY`), or with `quorate member list`",
  },
  OVERLOADED: {
    mutation: "refused",
    retry: "automatic",
    grpcStatus: "RESOURCE_EXHAUSTED",
    exitCode: 3,
    meaning: "more is asked for than gets done: a bounded queue is full, at the client or at the server",
    remedy: "try again after a pause",
  },
  UNAVAILABLE: {
    mutation: "refused",
    retry: "automatic",
    grpcStatus: "UNAVAILABLE",
    exitCode: 3,
    meaning: "no endpoint can be reached, or the node is starting or stopping",
    remedy:
      "check --endpoints and that the nodes run (`quorate dev` starts a local cluster), or raise --timeout",
  },
  DEADLINE_EXCEEDED: {
    mutation: "refused",
    retry: "later",
    grpcStatus: "DEADLINE_EXCEEDED",
    exitCode: 3,
    meaning: "no answer came in time",
    remedy:
      "check --endpoints and that the nodes run (`quorate dev` starts a local cluster), or raise --timeout",
  },
  CANCELLED: {
    mutation: "refused",
    retry: "never",
    grpcStatus: "CANCELLED",
    exitCode: 1,
    meaning: "the caller's signal was aborted, or a watcher took nothing of what waited for it for too long",
    remedy: undefined,
  },
  INTERNAL: {
    mutation: "unknown",
    retry: "never",
    grpcStatus: "INTERNAL",
    exitCode: 1,
    meaning: "the server has a defect, or gave an answer that the protocol does not allow",
    remedy: undefined,
  },
  MEMBERSHIP_REFUSED: {
    mutation: "refused",
    retry: "never",
    grpcStatus: "FAILED_PRECONDITION",
    exitCode: 1,
    meaning: "this change of members or leader is not possible in the current state",
    remedy: undefined,
  },
  QUOTA_EXCEEDED: {
    mutation: "decided",
    retry: "never",
    grpcStatus: "RESOURCE_EXHAUSTED",
    exitCode: 1,
    meaning: "the put or transaction would exceed the quota of the subtree that the message names",
    remedy: "`quorate quota ls` shows the quotas and what they hold",
  },
  SPACE_EXCEEDED: {
    mutation: "decided",
    retry: "never",
    grpcStatus: "RESOURCE_EXHAUSTED",
    exitCode: 1,
    meaning: "the store is full: delete keys, or raise --space-bytes-max on every node",
    remedy:
      "`quorate stat` shows what is used, or that disks or memory of the nodes are almost full; what is deleted counts until its history is compacted, a moment later",
  },
  SESSION_FULL: {
    mutation: "refused",
    retry: "automatic",
    grpcStatus: "RESOURCE_EXHAUSTED",
    exitCode: 1,
    meaning: "the session keeps as many results for retries as it may",
    remedy: "the client acknowledges what it can, which makes room: try again after a pause",
  },
  LEASES_EXCEEDED: {
    mutation: "decided",
    retry: "never",
    grpcStatus: "RESOURCE_EXHAUSTED",
    exitCode: 1,
    meaning: "the cluster holds as many leases, sessions among them, as it may",
    remedy:
      "`quorate lease ls` shows them, and so a client that opens them and never ends them; those that end or are revoked make room",
  },
  KEY_NOT_FOUND: {
    mutation: "decided",
    retry: "never",
    grpcStatus: "NOT_FOUND",
    exitCode: 1,
    meaning: "the key whose value or lease a put was to keep does not exist",
    remedy: undefined,
  },
  HISTORY_CHANGED: {
    mutation: "refused",
    retry: "never",
    grpcStatus: "FAILED_PRECONDITION",
    exitCode: 7,
    meaning:
      "the cluster lost its data and was formed anew, or nodes of another cluster answer at the endpoints: correct the endpoints, or connect anew",
    remedy:
      "`quorate status` shows the history of each node; read anew without --history, and without revisions of the old one",
  },
  UNAUTHENTICATED: {
    mutation: "refused",
    retry: "never",
    grpcStatus: "UNAUTHENTICATED",
    exitCode: 8,
    meaning: "the cluster requires authentication, and the call has no valid token or certificate",
    remedy:
      "give a token: --token, QUORATE_TOKEN or that of a context; `quorate login` gets one for a password, and an administrator makes them by `quorate token create`",
  },
  PERMISSION_DENIED: {
    mutation: "decided",
    retry: "never",
    grpcStatus: "PERMISSION_DENIED",
    exitCode: 8,
    meaning: "the user has no right to all that the call asks for",
    remedy: "an administrator sees by `quorate auth can` which rule decides about a key, and changes roles",
  },
  COMPARE_FAILED: {
    mutation: "refused",
    retry: "never",
    grpcStatus: undefined,
    exitCode: 1,
    meaning: "the condition of a conditional put or delete did not hold",
    remedy: undefined,
  },
  INVALID_DOCUMENT: {
    mutation: "refused",
    retry: "never",
    grpcStatus: undefined,
    exitCode: 1,
    meaning: "a document of a configuration is not what its schema asks for",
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

/** Whether this version knows a server error code of that name. */
export function isWireErrorCode(name: string | undefined): name is WireErrorCode {
  return name !== undefined && Object.hasOwn(ErrorCode, name) && Object.hasOwn(errorDefinitions, name);
}

/** The code with this number on the wire; undefined for UNSPECIFIED and for codes of newer versions. */
export function wireErrorCode(number: ErrorCode): WireErrorCode | undefined {
  const name = ErrorCode[number];
  return isWireErrorCode(name) ? name : undefined;
}
