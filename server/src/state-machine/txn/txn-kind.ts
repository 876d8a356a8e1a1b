import type { Txn, TxnOperation } from "../command.js";

/** Whether no branch of a transaction puts or deletes. */
export function isReadOnly(txn: Txn): boolean {
  return !has(txn, ({ kind }) => kind === "put" || kind === "delete");
}

/** Whether some branch of a transaction reads at a given revision. */
export function readsPast(txn: Txn): boolean {
  return has(txn, (operation) => operation.kind === "range" && operation.revision !== 0);
}

function has({ then, otherwise }: Txn, matches: (operation: TxnOperation) => boolean): boolean {
  const within = (operation: TxnOperation): boolean =>
    operation.kind === "txn" ? has(operation, matches) : matches(operation);
  return then.some(within) || otherwise.some(within);
}
