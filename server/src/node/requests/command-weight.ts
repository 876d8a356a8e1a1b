import { bounds } from "../../bounds.ts";
import type { Command, CommandBody, KeyRange, Range, Txn } from "../../state-machine/index.ts";

/**
 * A command with an optional precomputed {@link weight} (approximate size), including the stored values that
 * it reads.
 */
export interface WeighedCommand extends Command {
  readonly bytes?: number;
}

/** Estimates the size of a command in the log, in bytes. */
export function weight(body: CommandBody | Range): number {
  switch (body.kind) {
    case "put":
      return body.key.length + body.value.length + 32;
    case "txn":
      return txnWeight(body);
    case "import":
      return body.changes.reduce(
        (sum, { key, entry }) => sum + 64 + key.length + (entry?.value.length ?? 0),
        64 + 32 * body.leases.length,
      );
    case "delete":
    case "range":
      return rangeWeight(body);
    default:
      return 64;
  }
}

/** Does not recurse, because a request is weighed before its depth is checked. */
function txnWeight(outermost: Txn): number {
  let sum = 0;
  const pending = [outermost];
  for (let txn = pending.pop(); txn !== undefined; txn = pending.pop()) {
    sum += 64;
    for (const compare of txn.compares)
      sum += rangeWeight(compare) + (compare.target.kind === "value" ? compare.target.value.length : 0);
    for (const operation of [...txn.then, ...txn.otherwise]) {
      if (operation.kind === "txn") pending.push(operation);
      else sum += weight(operation);
    }
  }
  return sum;
}

function rangeWeight({ key, end }: KeyRange): number {
  return 64 + key.length + (end?.length ?? 0);
}

/** The approximate cost of replicating and applying a command of size `bytes`. A small put costs 1. */
export function cost(body: CommandBody, bytes: number): number {
  return operationCount(body) + Math.floor(bytes / bounds.costUnitBytes);
}

function operationCount(body: CommandBody | Range): number {
  if (body.kind !== "txn") return 1;
  const count = (branch: typeof body.then): number =>
    branch.reduce((sum, operation) => sum + operationCount(operation), 0);
  return Math.max(1, count(body.then), count(body.otherwise));
}
