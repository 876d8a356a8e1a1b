import { hasPartialRange } from "../state-machine/auth/needs.js";
import type { Command, CommandBody } from "../state-machine/command.js";
import type { LeaseId, TxnOperation } from "../state-machine/index.js";
import { LEASE_ID_MAX } from "../state-machine/limits.js";
import { readsPast } from "../state-machine/txn/txn-kind.js";
import { checksEtcdQueue, withoutEtcdQueueChecks } from "./etcd-queue-checks.js";

/**
 * The newest format of a CommandBatch that this version understands. It writes a batch in the oldest format
 * that has all its commands.
 */
export const COMMAND_FORMAT = 13;

/**
 * From this format on, a member can read configurations with changed addresses. The format adds no command.
 */
export const READDRESSING_FORMAT = 3;

/** From this format on, the queue of a lock or election includes the entries of etcd clients. */
export const SHARED_QUEUE_FORMAT = 13;

/**
 * From this format on, a fence checks only the lock's queue, not all keys below the lock, and ownership can
 * be shared.
 */
export const QUEUED_FENCE_FORMAT = 5;

/**
 * From this format on, a member tells its leader whether it is low on disk space or memory. An older one
 * never says that it is.
 */
export const DISK_TELLING_FORMAT = 5;

/** From this format on, a command names its user, and members check it against that user's rights. */
export const USER_FORMAT = 6;

/** From this format on, versions of keys, and deletes, are stored with the name of the user who made them. */
export const ATTRIBUTION_FORMAT = 8;

/**
 * From this format on, whoever has access to a node's machine can make an administrator, by a command that
 * needs no permission.
 */
export const OPERATOR_FORMAT = 8;

/** From this format on, a member announces its zone, its leader priority, and whether it seeks a vote. */
export const PLACEMENT_FORMAT = 9;

/** From this format on, a session can have a secret that whoever continues it must show. */
export const SESSION_SECRET_FORMAT = 10;

/**
 * From this format on, a right to a directory is one to each range of keys in it. Clients of Quorate's own
 * API only name whole ones.
 */
export const RANGE_RIGHTS_FORMAT = 11;

/** From this format on, a transaction can use the reserve beyond quotas and the space limit. */
export const RESERVE_FORMAT = 12;

/**
 * From this format on, generated lease ids start at random, a chosen id can be any 64-bit integer, and a
 * lease can be restored from a backup.
 */
export const LEASE_IDS_FORMAT = 13;

/** From this format on, the agreed limits include the size of values and of transactions. */
export const REQUEST_LIMITS_FORMAT = 13;

/** From this format on, a session records the host, PID and application name of its client. */
export const CLIENT_INFO_FORMAT = 13;

/** From this format on, an administrator can raise an alarm. */
const ALARM_FORMAT = 13;

/**
 * From this format on, a rule can cover any range of keys, users and roles can have any name, the role
 * `root` is built in, and a lease can be shared between users.
 */
export const ETCD_AUTH_FORMAT = 13;

/** From this format on, keys and leases of another store can be imported with their revisions and ids. */
export const IMPORT_FORMAT = 13;

/** From this format on, members reject a transaction that reads too many bytes at past revisions. */
export const PAST_READS_FORMAT = 13;

/** Members of this format open a state, and a snapshot, whose large values have their own table. */
export const LARGE_VALUES_FORMAT = 13;

/**
 * From this format on, a value may be larger than 1 MiB. An older member would store such a value, but could
 * not restore it from its own backup.
 */
export const LARGE_VALUE_FORMAT = 12;

/** The largest value that members before {@link LARGE_VALUE_FORMAT} accept. */
export const SMALL_VALUE_BYTES_MAX = 1_048_576;

/** Whether members before {@link LEASE_IDS_FORMAT} refuse to grant a lease with this id. */
function isLargeId(id: LeaseId): boolean {
  return typeof id !== "number" || id > LEASE_ID_MAX;
}

function hasLargeValue(operation: CommandBody | TxnOperation): boolean {
  if (operation.kind === "put") return operation.value.length > SMALL_VALUE_BYTES_MAX;
  return (
    operation.kind === "txn" &&
    (operation.then.some(hasLargeValue) || operation.otherwise.some(hasLargeValue))
  );
}

/**
 * The oldest format that has such a command. One of a later format than 1 must not be proposed before every
 * member understands it: a member that does not would stop.
 */
export function formatOf(body: CommandBody): number {
  switch (body.kind) {
    case "quota":
    case "checkpoint":
      return 2;
    case "limits":
      return body.txnOperationsMax === undefined && body.valueBytesMax === undefined
        ? 2
        : REQUEST_LIMITS_FORMAT;
    case "alarm":
      return ALARM_FORMAT;
    case "historyId":
      return 4;
    case "import":
      return IMPORT_FORMAT;
    case "raise":
      return 7;
    case "member":
      return body.placement === undefined ? 1 : PLACEMENT_FORMAT;
    case "grant":
      if (body.client !== undefined) return CLIENT_INFO_FORMAT;
      if (body.isShared === true) return ETCD_AUTH_FORMAT;
      if (body.firstId !== undefined || body.restored !== undefined || body.allowsAnyId)
        return LEASE_IDS_FORMAT;
      return body.secretHash === undefined ? 1 : SESSION_SECRET_FORMAT;
    case "txn":
      if (body.limitsPastReads === true) return PAST_READS_FORMAT;
      return body.usesReserve === true ? RESERVE_FORMAT : 1;
    default:
      return 1;
  }
}

/** The oldest format that has the command with its fence, user and flags. */
export function formatOfCommand({ body, fence, user, attributed, byOperator }: Command): number {
  return Math.max(
    formatOf(body),
    attributed === true ? ATTRIBUTION_FORMAT : 1,
    byOperator === true ? OPERATOR_FORMAT : 1,
    user !== undefined && user !== "" ? (hasPartialRange(body) ? RANGE_RIGHTS_FORMAT : USER_FORMAT) : 1,
    fence === undefined || fence.owner === "firstBelow" ? 1 : QUEUED_FENCE_FORMAT,
    fence?.owner === "firstContender" || checksEtcdQueue(body) ? SHARED_QUEUE_FORMAT : 1,
  );
}

/**
 * The command in a form that every member understands, including those of an older version. If one of them
 * does not store user names with changes, the command does not ask for it; if one does not check users, the
 * command does not name its user; if one does not know session secrets, the session begins without one; if
 * one does not know the reserve, a transaction does without; if one does not limit reads of past revisions,
 * none does; and queues and fences are checked in the way that all of them know. Undefined when that is
 * impossible, because the ownership is shared, or because a user's rights to a part of a directory are asked
 * for, a lease is restored or has a large id, or a value exceeds 1 MiB.
 */
export function asUnderstood(
  command: Command,
  understands: (format: number) => boolean,
): Command | undefined {
  const { user, fence, body } = command;
  // Older members would not store it, and their state would differ.
  if (body.kind === "grant" && body.client !== undefined && !understands(CLIENT_INFO_FORMAT)) {
    const { client: _, ...grant } = body;
    return asUnderstood({ ...command, body: grant }, understands);
  }
  // Older members keep every lease private to its user.
  if (body.kind === "grant" && body.isShared === true && !understands(ETCD_AUTH_FORMAT)) {
    const { isShared: _, ...grant } = body;
    return asUnderstood({ ...command, body: grant }, understands);
  }
  // While a voter of a new cluster has not announced any format, no member is known to be too old.
  if (hasLargeValue(body) && understands(1) && !understands(LARGE_VALUE_FORMAT)) return undefined;
  if (body.kind === "grant" && body.allowsAnyId !== true && isLargeId(body.lease)) {
    return asUnderstood({ ...command, body: { ...body, allowsAnyId: true } }, understands);
  }
  if (body.kind === "grant" && formatOf(body) === LEASE_IDS_FORMAT && !understands(LEASE_IDS_FORMAT)) {
    const { firstId, ...grant } = body;
    if (firstId === undefined || grant.restored !== undefined) return undefined;
    // Older members accept a chosen id, so the lease gets a random one. A session's id cannot be chosen; its
    // client detects another history by the history id.
    const lease = grant.session ? 0 : firstId - LEASE_ID_MAX;
    return asUnderstood({ ...command, body: { ...grant, lease } }, understands);
  }
  if (fence?.owner === "firstContender" && !understands(SHARED_QUEUE_FORMAT)) {
    return asUnderstood({ ...command, fence: { ...fence, owner: "firstQueued" } }, understands);
  }
  if (checksEtcdQueue(body) && !understands(SHARED_QUEUE_FORMAT)) {
    return asUnderstood({ ...command, body: withoutEtcdQueueChecks(body) }, understands);
  }
  if (body.kind === "grant" && body.secretHash !== undefined && !understands(SESSION_SECRET_FORMAT)) {
    const { secretHash: _, ...grant } = body;
    return asUnderstood({ ...command, body: grant }, understands);
  }
  if (body.kind === "txn" && body.usesReserve === true && !understands(RESERVE_FORMAT)) {
    return asUnderstood({ ...command, body: { ...body, usesReserve: undefined } }, understands);
  }
  if (
    body.kind === "txn" &&
    body.limitsPastReads !== true &&
    readsPast(body) &&
    understands(PAST_READS_FORMAT)
  ) {
    return asUnderstood({ ...command, body: { ...body, limitsPastReads: true } }, understands);
  }
  if (user !== undefined && user !== "") {
    if (!understands(RANGE_RIGHTS_FORMAT) && hasPartialRange(body)) return undefined;
    if (understands(ATTRIBUTION_FORMAT)) return { ...command, attributed: true };
    if (!understands(USER_FORMAT)) return asUnderstood({ ...command, user: undefined }, understands);
  }
  if (fence === undefined || fence.owner === "firstBelow" || understands(QUEUED_FENCE_FORMAT)) return command;
  return fence.owner === "anyQueued" ? undefined : { ...command, fence: { ...fence, owner: "firstBelow" } };
}

/** The log holds what only a newer version understands. A node that meets it must stop, and be upgraded. */
export class UnknownFormat extends Error {
  override readonly name = "UnknownFormat";

  constructor(found: string, known = COMMAND_FORMAT) {
    super(`the log contains ${found}, but this node supports only up to command format ${known}: upgrade it`);
  }
}
