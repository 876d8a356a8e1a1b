import type { ConfigTransaction } from "#common/recipes/config-publication";
import { compare } from "../../kv/compare.js";
import { op } from "../../kv/op.js";
import type { TxnSpec } from "../../kv/txn.js";

/** Converts a configuration transaction to a TxnSpec. */
export function txnSpecOf({ expected, writes }: ConfigTransaction): TxnSpec {
  return {
    compares: expected.map(([path, modRevision]) => compare.modRevision(path).equals(modRevision)),
    then: writes.map(([path, text]) => (text === undefined ? op.delete(path) : op.put(path, text))),
  };
}
