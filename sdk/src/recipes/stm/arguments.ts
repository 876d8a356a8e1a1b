import { argument, call, options } from "../../arguments/call.js";
import { optionsOf } from "../../arguments/option-reader.js";
import { callOptions, path, value } from "../../arguments/parameters.js";
import { positiveNumber } from "../../arguments/readers.js";
import { lifetime, notInTxn, withOneLease } from "../../kv/option-readers.js";
import { txnOp } from "../../kv/txn-reader.js";
import type { IdOptions, TransactionPutOptions } from "./options.js";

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
