import { argument, call, options } from "../../arguments/call.ts";
import { optionsOf } from "../../arguments/option-reader.ts";
import { callOptions, path, value } from "../../arguments/parameters.ts";
import { positiveNumber } from "../../arguments/readers.ts";
import { lifetime, notInTxn, withOneLease } from "../../kv/option-readers.ts";
import { txnOp } from "../../kv/txn-reader.ts";
import type { IdOptions, TransactionPutOptions } from "./options.ts";

export const idOptions = optionsOf<IdOptions>({ block: positiveNumber });
const transactionPutOptions = withOneLease(optionsOf<TransactionPutOptions>(lifetime, notInTxn));

/** Argument validators for the methods of `Transaction`. */
export const transactionCalls = {
  get: call("tx.get", path),
  put: call("tx.put", path, value, options(transactionPutOptions)),
  delete: call("tx.delete", path),
  add: call("tx.add", argument("operation", txnOp)),
};

/** Argument validators for the methods of `IdAllocator`. */
export const idAllocatorCalls = { next: call("ids.next", options(callOptions)) };
