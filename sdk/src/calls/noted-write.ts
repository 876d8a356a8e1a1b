import type { TxnOperationResult } from "@quorate/proto";
import type { WatchStarts, WriteEnd } from "../connection/watch-starts.js";
import { OutcomeUnknown } from "../errors/quorate-error.js";
import { isMutation, type OperationRequest, type OperationResponse } from "./operation.js";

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
  let end: WriteEnd = { kind: "unknown" };
  const noteAndConvert = (response: OperationResponse): T => {
    end = endOf(response);
    return convert(response);
  };
  const result = runner.run(request, noteAndConvert, options);
  result.then(
    () => report(end),
    (error: unknown) => report(error instanceof OutcomeUnknown ? end : { kind: "failed" }),
  );
  return result;
}

function endOf(response: OperationResponse): WriteEnd {
  if (!("revision" in response.value)) return { kind: "unknown" };
  const revision = Number(response.value.revision);
  // The response to a revocation does not say whether the lease had keys.
  const mayHaveChanged = response.case === "revoke" || hasChanged(response);
  return { kind: "applied", afterRevision: mayHaveChanged ? revision - 1 : revision };
}

function hasChanged(result: OperationResponse | TxnOperationResult["result"]): boolean {
  if (result.case === "txn") return result.value.results.some((each) => hasChanged(each.result));
  return result.case === "put" || (result.case === "delete" && result.value.deleted > 0n);
}
