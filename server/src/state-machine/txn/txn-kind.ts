import type { CommandBody, Compare, Txn, TxnOperation } from "../command.ts";

/** Whether no branch of a transaction puts or deletes. */
export function isReadOnly(txn: Txn): boolean {
  return !has(txn, ({ kind }) => kind === "put" || kind === "delete");
}

/** Whether any branch of a transaction reads at an explicit revision. */
export function readsPast(txn: Txn): boolean {
  return has(txn, (operation) => operation.kind === "range" && operation.revision !== 0);
}

/** Whether a command is or contains a put with a TTL. */
export function hasTtl(body: CommandBody | TxnOperation): boolean {
  return body.kind === "txn" ? has(body, hasTtl) : body.kind === "put" && body.ttlMs !== undefined;
}

/**
 * An upper bound on the number of stored values that a command's compares and puts read, whatever the state.
 * Reads no larger than a value in the command itself are not counted.
 */
export function valueReadsOf(body: CommandBody | TxnOperation): number {
  if (body.kind !== "txn") return Number(body.kind === "put" && body.ignoreValue);
  let reads = 0;
  for (const compare of body.compares) reads += valueReadsOfCompare(compare);
  for (const operation of body.then) reads += valueReadsOf(operation);
  for (const operation of body.otherwise) reads += valueReadsOf(operation);
  return reads;
}

function valueReadsOfCompare({ target, end, subtree, relation }: Compare): number {
  if (target.kind !== "value") return 0;
  if (end !== undefined || subtree) return Number.POSITIVE_INFINITY;
  return Number(relation === "less" || relation === "greater");
}

/** Does not recurse, because a request is classified before its depth is checked. */
function has(outermost: Txn, matches: (operation: TxnOperation) => boolean): boolean {
  const pending = [outermost];
  const within = (operation: TxnOperation): boolean => {
    if (operation.kind !== "txn") return matches(operation);
    pending.push(operation);
    return false;
  };
  for (let txn = pending.pop(); txn !== undefined; txn = pending.pop()) {
    if (txn.then.some(within) || txn.otherwise.some(within)) return true;
  }
  return false;
}
