/**
 * Who may make a call while authentication is on. `open`: anybody; the call reveals no stored data. `user`:
 * any user; the user's permissions are then checked for what the call does. `administrator`: only
 * administrators.
 */
export type Policy = "open" | "user" | "administrator";

/** The access, limit and audit rules of a call, for every protocol. */
export interface Call {
  /**
   * The name of the equivalent native method. It is used in traces, and in audit records of calls that were
   * not admitted.
   */
  readonly method: string;
  readonly policy: Policy;
  /**
   * Whether the call changes state or returns a secret. Such calls are always audited; others only when
   * permission is denied.
   */
  readonly changes: boolean;
  /**
   * Whether it counts against the limits of its user. Keepalives and administration do not: they must get
   * through under any load.
   */
  readonly isLimited: boolean;
  /**
   * Anonymous callers can make this call successfully, so its audit records are rate-limited like anonymous
   * failures.
   */
  readonly limitsAnonymousAudit?: true;
  /**
   * Whether a request does without a current state, like a serializable read or a diagnosis. Its caller is
   * then identified from the state that the node has.
   */
  readonly isLocal?: (request: object) => boolean;
}

/**
 * The rules of an RPC that `Operations` does not serve, such as user or member administration. The method
 * name comes from its key in the call table.
 */
export type Row = Omit<Call, "method">;

/** A read-only call. With the `user` policy, it counts against the user's limits. */
export const reads = (policy: Policy): Row => ({ policy, changes: false, isLimited: policy === "user" });
/** A call that changes state or returns a secret. */
export const changes = (policy: Policy): Row => ({ policy, changes: true, isLimited: policy === "user" });
/** Marks all requests of a call as {@link Call.isLocal}. */
export const local = <Rules extends Row>(row: Rules): Rules => ({ ...row, isLocal: () => true });
/** A streaming call. Limits apply only to its individual requests, not to opening the stream. */
export const stream: Row = { policy: "user", changes: false, isLimited: false };

/** An operation on keys, leases or subtrees. `Operations` serves it. */
export interface OperationCall<Name extends string = string> extends Call {
  /** Its name in metrics and in the log. */
  readonly name: Name;
  /** Its name in the audit log. */
  readonly audited: string;
}

/** Every operation. */
export const operationCalls = {
  put: change("put", "quorate.v1.KVService/Put"),
  delete: change("delete", "quorate.v1.KVService/Delete"),
  txn: change("txn", "quorate.v1.KVService/Txn"),
  grant: change("grant", "quorate.v1.LeaseService/Grant"),
  revoke: change("revoke", "quorate.v1.LeaseService/Revoke"),
  get: query("get", "quorate.v1.KVService/Get", "get"),
  list: query("list", "quorate.v1.KVService/List", "list"),
  history: query("history", "quorate.v1.KVService/History"),
  timeToLive: query("timeToLive", "quorate.v1.LeaseService/TimeToLive", "timeToLive"),
  leases: query("leases", "quorate.v1.LeaseService/Leases"),
  stat: query("stat", "quorate.v1.SpaceService/Stat"),
  // A lease must not expire while a node applies a backlog.
  keepAlive: local({
    ...query("keepAlive", "quorate.v1.LeaseService/KeepAlive", "keepAlive"),
    isLimited: false,
  }),
} as const satisfies Readonly<Record<string, OperationCall>>;

/** The name of an operation. */
export type OperationName = keyof typeof operationCalls;

/**
 * Whether `Operations` serves the call. It applies limits and records the call, whichever API it came from.
 */
export function isOperation(call: Call): call is OperationCall<OperationName> {
  return "name" in call;
}

function change<Name extends string>(name: Name, method: string): OperationCall<Name> {
  return { name, audited: name, method, policy: "user", changes: true, isLimited: true };
}

function query<Name extends string>(name: Name, method: string, audited = `/${method}`): OperationCall<Name> {
  return { name, audited, method, policy: "user", changes: false, isLimited: true };
}
