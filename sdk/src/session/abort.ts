import { callName } from "../errors/call-name.ts";
import { Cancelled } from "../errors/quorate-error.ts";
import { onceAborted } from "../process/abort-listeners.ts";
import type { PendingOperation } from "./pending-operation.ts";

/** Calls `cancel` if the caller's signal is aborted while the operation is pending. */
export function cancelOnAbort(
  operation: PendingOperation,
  signal: AbortSignal,
  cancel: (reason: Cancelled) => void,
): void {
  const forget = onceAborted(signal, () =>
    cancel(new Cancelled(`${callName(operation.request.case)}: aborted`, { cause: signal.reason })),
  );
  // Unsubscribe when the operation ends, so that listeners do not accumulate on a long-lived signal.
  // Do not assign function literals: V8 allocates those in the old generation, where they keep the whole call
  // alive until a full collection.
  operation.succeed = precededBy(forget, operation.succeed);
  operation.fail = precededBy(forget, operation.fail);
}

function precededBy<Result>(first: () => void, callback: (result: Result) => void): (result: Result) => void {
  return (result) => {
    first();
    callback(result);
  };
}
