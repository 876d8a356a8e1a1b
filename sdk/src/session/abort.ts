import { callName } from "../errors/call-name.js";
import { Cancelled } from "../errors/quorate-error.js";
import { onAbort } from "../process/abort-listeners.js";
import type { OperationQueue } from "./operation-queue.js";
import type { PendingOperation } from "./pending-operation.js";

/** Cancels an operation when the caller's signal is aborted. */
export function giveUpOnAbort(queue: OperationQueue, operation: PendingOperation, signal: AbortSignal): void {
  const forget = onAbort(signal, () => {
    queue.giveUp(
      operation,
      new Cancelled(`${callName(operation.request.case)}: aborted`, { cause: signal.reason }),
    );
  });
  // Unsubscribe when the operation ends, so that listeners do not accumulate on a long-lived signal.
  const { succeed, fail } = operation;
  operation.succeed = (response) => {
    forget();
    succeed(response);
  };
  operation.fail = (error) => {
    forget();
    fail(error);
  };
}
