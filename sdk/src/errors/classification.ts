import { type ErrorDefinition, errorDefinitions } from "#proto";
import { Cancelled, OutcomeUnknown, Overloaded, QuorateError } from "./quorate-error.ts";

function definitionOf({ code }: QuorateError): ErrorDefinition {
  return errorDefinitions[code];
}

/**
 * Whether a retry, on the same node or another, can succeed. The SDK retries such errors until the call times
 * out.
 */
export function isTransient(error: QuorateError): boolean {
  return definitionOf(error).retry === "automatic";
}

/** Returns the minimum retry delay requested by the server, in milliseconds. */
export function retryAfterMsOf(error: QuorateError | undefined): number {
  return error instanceof Overloaded ? error.retryAfterMs : 0;
}

/** Whether a call failed temporarily and had no effect, so that long-running callers can retry it. */
export function isTemporary(error: unknown): error is QuorateError {
  return (
    error instanceof QuorateError &&
    error.outcome === "did-not-happen" &&
    definitionOf(error).retry !== "never"
  );
}

const unservedCodes: ReadonlySet<string> = new Set(["NO_QUORUM", "UNAVAILABLE", "OUTCOME_UNKNOWN"]);

/** Whether a node that is unreachable or cut off from the leader causes this error, whatever the request. */
export function isUnservedCode(code: string): boolean {
  return unservedCodes.has(code);
}

const final: ReadonlySet<string> = new Set([
  "INVALID_ARGUMENT",
  "TOO_LARGE",
  "HISTORY_CHANGED",
  "CANCELLED",
  "CLOSED",
]);

/** Authentication and permission errors. */
const authErrorCodes: ReadonlySet<string> = new Set(["UNAUTHENTICATED", "PERMISSION_DENIED"]);

/** Errors that require operator action. */
const deniedCodes: ReadonlySet<string> = new Set([...authErrorCodes, "QUOTA_EXCEEDED", "SPACE_EXCEEDED"]);

/** Whether a call failed because of missing permissions or an exhausted quota or limit. */
export function isDenied(error: unknown): error is QuorateError {
  return error instanceof QuorateError && deniedCodes.has(error.code);
}

/** Whether a call failed because the caller is unauthenticated or lacks permission. */
export function isAuthError(error: unknown): boolean {
  return error instanceof QuorateError && authErrorCodes.has(error.code);
}

/**
 * Whether an error is permanent: neither waiting, a new session nor an operator can fix it. Long-running
 * recipes retry after any other error. `isFirst` means that the recipe has never succeeded. Permission and
 * quota errors are then final too, since they indicate a misconfiguration; later they are retried until an
 * operator fixes them.
 */
export function isFinal(error: unknown, isFirst = false): boolean {
  return (
    !(error instanceof QuorateError) || final.has(error.code) || (isFirst && deniedCodes.has(error.code))
  );
}

/**
 * Errors caused by a lost session or lock, or by a lack of space that deletes and compaction can free.
 */
const losses: ReadonlySet<string> = new Set([
  "SESSION_EXPIRED",
  "FENCED",
  "SPACE_EXCEEDED",
  "LEASES_EXCEEDED",
]);

/**
 * Whether work that failed with this error may succeed if restarted, because the cause is temporary and not a
 * bug in the work. Cancellation by the work's own signal does not count.
 */
export function isRecoverable(error: unknown): error is QuorateError {
  if (error instanceof OutcomeUnknown) return !(error.cause instanceof Cancelled);
  return error instanceof QuorateError && (definitionOf(error).retry !== "never" || losses.has(error.code));
}

/**
 * Whether an error leaves the mutation's outcome unknown: an internal error may occur before or after the
 * change, and a discarded result may have been a success.
 */
export function isAmbiguous(error: QuorateError): boolean {
  return definitionOf(error).mutation === "unknown";
}

/**
 * Whether the state machine rejected the mutation, and will return the same result for its sequence number.
 */
export function isDecided(error: QuorateError): boolean {
  return definitionOf(error).mutation === "decided";
}
