import type { TxnOperationResult } from "#proto";
import type { WatchStarts } from "../connection/watch-starts.ts";
import { isMutation, type OperationRequest, type OperationResponse } from "./operation.ts";

interface Runner<Options> {
  run<T>(
    request: OperationRequest,
    convert: (response: OperationResponse) => T,
    options: Options,
  ): Promise<T>;
}

/** Runs an operation on `runner`. If it can change keys, tells the starting watches how it has ended. */
export function runNoted<T, Options>(
  starts: WatchStarts,
  runner: Runner<Options>,
  request: OperationRequest,
  convert: (response: OperationResponse) => T,
  options: Options,
): Promise<T> {
  if (!isMutation(request) || request.case === "grant") return runner.run(request, convert, options);
  const report = starts.noteWrite();
  let afterRevision = Number.POSITIVE_INFINITY;
  const noteAndConvert = (response: OperationResponse): T => {
    if ("revision" in response.value) {
      // The response to a revocation does not say whether the lease had keys.
      const mayHaveChanged = response.case === "revoke" || hasChanged(response);
      afterRevision = Number(response.value.revision) - (mayHaveChanged ? 1 : 0);
    }
    return convert(response);
  };
  return runner.run(request, noteAndConvert, options).finally(() => report(afterRevision));
}

function hasChanged(result: OperationResponse | TxnOperationResult["result"]): boolean {
  if (result.case === "txn") return result.value.results.some((each) => hasChanged(each.result));
  return (
    (result.case === "put" && result.value.path !== "") ||
    (result.case === "delete" && result.value.deleted > 0n)
  );
}
