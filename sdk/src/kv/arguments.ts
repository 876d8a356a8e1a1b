import { argument, call, options } from "../arguments/call.ts";
import { optionsOf } from "../arguments/option-reader.ts";
import { path, value } from "../arguments/parameters.ts";
import { flag, wholeNumber } from "../arguments/readers.ts";
import { deleteFields, putFields, txnGetOptions, txnListOptions } from "./option-readers.ts";
import type { CompareOptions } from "./txn.ts";
import { txnBranches } from "./txn-reader.ts";

const compareOptions = optionsOf<CompareOptions>({ recursive: flag });

const compared = (name: string) => ({
  value: call(`compare.value.${name}`, value),
  number: call(`compare.${name}`, argument("number", wholeNumber)),
});

/** Argument validators for `compare`. */
export const compareCalls = {
  value: call("compare.value", path, options(compareOptions)),
  version: call("compare.version", path, options(compareOptions)),
  createRevision: call("compare.createRevision", path, options(compareOptions)),
  modRevision: call("compare.modRevision", path, options(compareOptions)),
  lease: call("compare.lease", path, options(compareOptions)),
  exists: call("compare.exists", path, options(compareOptions)),
  missing: call("compare.missing", path, options(compareOptions)),
};

/** Argument validators for the methods that complete a condition. */
export const relationCalls = {
  equals: compared("equals"),
  notEquals: compared("notEquals"),
  lessThan: compared("lessThan"),
  greaterThan: compared("greaterThan"),
};

/** Argument validators for `op`. */
export const opCalls = {
  get: call("op.get", path, options(txnGetOptions)),
  list: call("op.list", path, options(txnListOptions)),
  put: call("op.put", path, value, options(putFields)),
  delete: call("op.delete", path, options(deleteFields)),
  txn: call("op.txn", argument("spec", txnBranches)),
};
