import { levelOf, NEWEST_LEVEL } from "@quorate/common/feature-levels";
import { hasPartialRange } from "../state-machine/auth/needs.js";
import type { Command, CommandBody } from "../state-machine/command.js";
import type { LeaseId, TxnOperation } from "../state-machine/index.js";
import { LEASE_ID_MAX, UNCOUNTED_VALUE_READS_MAX } from "../state-machine/limits.js";
import { withdrawal } from "../state-machine/mutation-withdrawal.js";
import { readsPast, valueReadsOf } from "../state-machine/txn/txn-kind.js";
import { checksEtcdQueue, withoutEtcdQueueChecks } from "./etcd-queue-checks.js";

/** The largest value that members without the feature `valuesOver1MiB` can restore from a backup. */
const SMALL_VALUE_BYTES_MAX = 1_048_576;

/** Whether members without the feature `leaseIds` reject the grant of a lease with this id. */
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
 * The oldest format that supports this command. A command above format 1 must not be proposed until every
 * member supports it, since an older member would stop.
 */
export function formatOf(body: CommandBody): number {
  switch (body.kind) {
    case "quota":
      return levelOf("quotas");
    case "checkpoint":
      return levelOf("leaseCheckpoints");
    case "limits":
      return body.txnOperationsMax === undefined && body.valueBytesMax === undefined
        ? levelOf("agreedLimits")
        : levelOf("requestLimits");
    case "alarm":
      return levelOf("alarms");
    case "historyId":
      return levelOf("historyId");
    case "import":
      return levelOf(body.changes.some(({ entry }) => entry?.queued) ? "stableLockQueue" : "imports");
    case "acknowledge":
      return levelOf("acknowledgements");
    case "raise":
      return levelOf("raisedRevisions");
    case "member":
      if (body.clusterLevel !== undefined) return body.clusterLevel;
      return body.placement === undefined ? 1 : levelOf("placement");
    case "grant":
      if (body.client !== undefined) return levelOf("clientInfo");
      if (body.isShared === true) return levelOf("etcdAuth");
      if (body.firstId !== undefined || body.restored !== undefined || body.allowsAnyId)
        return levelOf("leaseIds");
      return body.secretHash === undefined ? 1 : levelOf("sessionSecrets");
    case "txn":
      if (body.limitsValueReads === true) return levelOf("valueReadLimits");
      if (body.limitsPastReads === true) return levelOf("pastReadLimit");
      return body.usesReserve === true ? levelOf("quotaReserve") : 1;
    default:
      return 1;
  }
}

/** Returns the oldest format that can represent the command, including its fence, user and flags. */
export function formatOfCommand({ body, fence, user, attributed, byOperator, after }: Command): number {
  return Math.max(
    formatOf(body),
    after === undefined ? 1 : levelOf("writeOrder"),
    attributed === true ? levelOf("authors") : 1,
    byOperator === true ? levelOf("operatorAccess") : 1,
    user !== undefined && user !== ""
      ? hasPartialRange(body)
        ? levelOf("partialRanges")
        : levelOf("users")
      : 1,
    fence === undefined || fence.owner === "firstBelow" ? 1 : levelOf("queuedFences"),
    fence?.owner === "firstContender" || checksEtcdQueue(body) ? levelOf("sharedLockQueue") : 1,
  );
}

/**
 * Downgrades a command to a form that every member supports. Unsupported optional features are dropped:
 * author attribution, the user name, session secrets, the quota reserve, and limits on reads of past
 * revisions. Queue and fence checks fall back to the form that all members know, and
 * `operations/queue-checks.ts` checks the rest.
 *
 * Returns undefined if the command requires an unsupported feature: a shared fence, permission checks on part
 * of a directory, a restored lease, a large lease ID, or a value over 1 MiB.
 */
export function downgradeCommand(
  command: Command,
  understands: (format: number) => boolean,
): Command | undefined {
  const { user, fence, body } = command;
  // For older members, a withdrawal that names itself as its predecessor fails without using its number.
  if (body.kind === "acknowledge" && !understands(levelOf("acknowledgements"))) {
    return downgradeCommand({ ...command, after: command.sequence, body: withdrawal }, understands);
  }
  // Older members do not support `after`, which keeps a session's writes in call order. They apply writes in
  // log order.
  if (command.after !== undefined && !understands(levelOf("writeOrder"))) {
    return downgradeCommand({ ...command, after: undefined }, understands);
  }
  // Older members would not store the client description, and their state would diverge.
  if (body.kind === "grant" && body.client !== undefined && !understands(levelOf("clientInfo"))) {
    const { client: _, ...grant } = body;
    return downgradeCommand({ ...command, body: grant }, understands);
  }
  // Older members keep every lease private to its user.
  if (body.kind === "grant" && body.isShared === true && !understands(levelOf("etcdAuth"))) {
    const { isShared: _, ...grant } = body;
    return downgradeCommand({ ...command, body: grant }, understands);
  }
  // `understands(1)` is false until every voter of a new cluster has announced its format. Allow large values
  // meanwhile, since no member is known to be too old.
  if (hasLargeValue(body) && understands(1) && !understands(levelOf("valuesOver1MiB"))) return undefined;
  if (body.kind === "grant" && body.allowsAnyId !== true && isLargeId(body.lease)) {
    return downgradeCommand({ ...command, body: { ...body, allowsAnyId: true } }, understands);
  }
  if (body.kind === "grant" && formatOf(body) === levelOf("leaseIds") && !understands(levelOf("leaseIds"))) {
    const { firstId, ...grant } = body;
    if (firstId === undefined || grant.restored !== undefined) return undefined;
    // Older members do not support `firstId`, so request an explicit random lease ID instead. Sessions cannot
    // request an ID; their clients rely on the history ID to detect a replaced cluster.
    const lease = grant.session ? 0 : firstId - LEASE_ID_MAX;
    return downgradeCommand({ ...command, body: { ...grant, lease } }, understands);
  }
  if (fence?.owner === "firstContender" && !understands(levelOf("sharedLockQueue"))) {
    return downgradeCommand({ ...command, fence: { ...fence, owner: "firstQueued" } }, understands);
  }
  if (checksEtcdQueue(body) && !understands(levelOf("sharedLockQueue"))) {
    return downgradeCommand({ ...command, body: withoutEtcdQueueChecks(body) }, understands);
  }
  if (body.kind === "grant" && body.secretHash !== undefined && !understands(levelOf("sessionSecrets"))) {
    const { secretHash: _, ...grant } = body;
    return downgradeCommand({ ...command, body: grant }, understands);
  }
  if (body.kind === "txn" && body.usesReserve === true && !understands(levelOf("quotaReserve"))) {
    return downgradeCommand({ ...command, body: { ...body, usesReserve: undefined } }, understands);
  }
  if (
    body.kind === "txn" &&
    body.limitsPastReads !== true &&
    readsPast(body) &&
    understands(levelOf("pastReadLimit"))
  ) {
    return downgradeCommand({ ...command, body: { ...body, limitsPastReads: true } }, understands);
  }
  if (
    body.kind === "txn" &&
    body.limitsValueReads !== true &&
    valueReadsOf(body) > UNCOUNTED_VALUE_READS_MAX &&
    understands(levelOf("valueReadLimits"))
  ) {
    return downgradeCommand({ ...command, body: { ...body, limitsValueReads: true } }, understands);
  }
  if (user !== undefined && user !== "") {
    if (!understands(levelOf("partialRanges")) && hasPartialRange(body)) return undefined;
    if (understands(levelOf("authors"))) return { ...command, attributed: true };
    if (!understands(levelOf("users"))) return downgradeCommand({ ...command, user: undefined }, understands);
  }
  if (fence === undefined || fence.owner === "firstBelow" || understands(levelOf("queuedFences")))
    return command;
  return fence.owner === "anyQueued" ? undefined : { ...command, fence: { ...fence, owner: "firstBelow" } };
}

/**
 * Thrown when the log contains data that only a newer version understands. The node must stop and be
 * upgraded.
 */
export class UnknownFormat extends Error {
  override readonly name = "UnknownFormat";

  constructor(found: string, known = NEWEST_LEVEL) {
    super(`the log contains ${found}, but this node supports only up to command format ${known}: upgrade it`);
  }
}
