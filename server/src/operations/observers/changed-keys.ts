import type { DeleteRange, Put, Result, TxnOperation } from "../../state-machine/index.ts";

/** A key that was put, or the key, subtree or range of a delete. */
export type ChangedKeys = Pick<Put, "key"> & Partial<Pick<DeleteRange, "subtree" | "end">>;

/** What an operation has changed: only the branches that ran, and only the deletes that found a key. */
export function changesOf(operation: TxnOperation, result: Result | undefined): ChangedKeys[] {
  if (result?.kind === "put") return [{ key: result.key }];
  if (result?.kind === "delete" && operation.kind === "delete") return result.deleted > 0 ? [operation] : [];
  if (result?.kind !== "txn" || operation.kind !== "txn") return [];
  const branch = result.succeeded ? operation.then : operation.otherwise;
  return branch.flatMap((part, at) => changesOf(part, result.results[at]));
}

/** What an operation may have changed, if its result is unknown. */
export function possibleChangesOf(operation: TxnOperation): ChangedKeys[] {
  if (operation.kind === "txn") return [...operation.then, ...operation.otherwise].flatMap(possibleChangesOf);
  return operation.kind === "range" ? [] : [operation];
}
