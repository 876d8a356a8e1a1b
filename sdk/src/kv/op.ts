import { opCalls } from "./arguments.ts";
import type { DeleteFields, NotInTxn, PutFields } from "./options.ts";
import { putOperation, type TxnBranches, type TxnListOptions, type TxnOp } from "./txn.ts";

/**
 * Builds the operations of a transaction, for example `op.put("/a", "1")`. Each operation sees the effects of
 * the earlier ones. Throws InvalidArgument immediately for an invalid argument.
 */
export const op = {
  /** Reads a key. */
  get: (...args: [path: string, options?: { readonly revision?: number | undefined }]): TxnOp => {
    const [key, { revision = 0 }] = opCalls.get(...args);
    return { kind: "get", path: key, revision };
  },
  /**
   * Reads the children of a path or, with `recursive`, everything below it. Without `limit`, reading the
   * result's `nodes` throws TooLarge if they did not fit in one response.
   */
  list: (...args: [path: string, options?: TxnListOptions]): TxnOp => {
    const [key, listed] = opCalls.list(...args);
    return { kind: "list", path: key, options: listed };
  },
  /** Writes a key. */
  put: (...args: [path: string, value: string | Uint8Array, options?: PutFields & NotInTxn]): TxnOp => {
    const [key, content, fields] = opCalls.put(...args);
    return putOperation(key, content, fields);
  },
  /** Deletes a key or, with `recursive`, it and everything below it. */
  delete: (...args: [path: string, options?: DeleteFields & NotInTxn]): TxnOp => {
    const [key, fields] = opCalls.delete(...args);
    return { kind: "delete", path: key, options: fields };
  },
  /** A nested transaction. Its compares are evaluated before anything is applied. */
  txn: (...args: [spec: TxnBranches & NotInTxn]): TxnOp => {
    const [branches] = opCalls.txn(...args);
    return { kind: "txn", spec: branches };
  },
};
