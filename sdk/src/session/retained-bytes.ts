import type { Entry, TxnOperationResult } from "#proto";
import type { OperationResponse } from "../calls/operation.ts";

/** The approximate bytes of values that the cluster retains for a response, until it is acknowledged. */
export function retainedBytes(response: OperationResponse): number {
  const isWrite = response.case === "put" || response.case === "delete" || response.case === "txn";
  return isWrite ? valueBytes(response) : 0;
}

function valueBytes(result: TxnOperationResult["result"]): number {
  switch (result.case) {
    case "put":
      return lengthOf(result.value.previous);
    case "delete":
      return result.value.previous.reduce((sum, entry) => sum + lengthOf(entry), 0);
    case "get":
      return lengthOf(result.value.entry);
    case "list":
      return result.value.nodes.reduce((sum, { entry }) => sum + lengthOf(entry), 0);
    case "txn":
      return result.value.results.reduce((sum, inner) => sum + valueBytes(inner.result), 0);
    default:
      return 0;
  }
}

function lengthOf(entry: Entry | undefined): number {
  return entry?.value.length ?? 0;
}
