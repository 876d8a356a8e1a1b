import { isMutation } from "../calls/operation.ts";
import { callName } from "../errors/call-name.ts";
import { isAmbiguous, isDecided } from "../errors/classification.ts";
import { duration } from "../errors/duration.ts";
import { gaveUp } from "../errors/give-up.ts";
import { type MutationId, OutcomeUnknown, type QuorateError } from "../errors/quorate-error.ts";
import type { PendingOperation } from "./pending-operation.ts";

type IdOf = (sequence: number) => MutationId;

/** The error for an abandoned operation: OutcomeUnknown if it may have been applied, or else `reason`. */
export function abandonedError(operation: PendingOperation, reason: QuorateError, idOf: IdOf): QuorateError {
  const mayHaveHappened = operation.uncertain || operation.stream !== undefined;
  if (!mayHaveHappened || !isMutation(operation.request)) return reason;
  return outcomeUnknown(operation, idOf, "the request was sent, but its outcome is unknown", reason);
}

/**
 * The error for a final response. If an earlier attempt has an unknown outcome, only a state machine
 * rejection is conclusive, because the session stores it with the sequence. Any other rejection applies
 * only to its own attempt.
 */
export function finalError(operation: PendingOperation, error: QuorateError, idOf: IdOf): QuorateError {
  if (!isMutation(operation.request)) return error;
  if (isAmbiguous(error))
    return outcomeUnknown(
      operation,
      idOf,
      "the response does not say whether the request was applied",
      error,
    );
  if (!operation.uncertain || isDecided(error)) return error;
  return outcomeUnknown(operation, idOf, "an earlier attempt may have been applied", error);
}

function outcomeUnknown(
  { request, sequence }: PendingOperation,
  idOf: IdOf,
  why: string,
  cause: QuorateError,
): OutcomeUnknown {
  const mutation = idOf(sequence);
  return new OutcomeUnknown(`${callName(request.case)}: ${why}: ${cause.message}`, { cause, mutation });
}

/** Why an operation timed out. `lastError` is what keeps the whole session from working, if anything. */
export function deadlineError(
  operation: PendingOperation,
  lastError: QuorateError | undefined,
): QuorateError {
  const timeout = `gave up after ${duration(operation.timeoutMs)}`;
  // An in-flight operation is late rather than rejected, so only a session-wide error explains its timeout.
  const reason = operation.stream === undefined ? (operation.lastError ?? lastError) : lastError;
  return gaveUp(`${callName(operation.request.case)}: ${timeout}`, reason);
}
