import { type ErrorDefinition, errorDefinitions, rollbackMessage } from "@quorate/proto";
import { Cancelled, OutcomeUnknown, Overloaded, QuorateError } from "./quorate-error.js";

function definitionOf({ code }: QuorateError): ErrorDefinition {
  return errorDefinitions[code];
}

/**
 * Whether repeating the request, at once or elsewhere, can succeed: the SDK does so until the call's timeout.
 */
export function isTransient(error: QuorateError): boolean {
  return definitionOf(error).retry === "automatic";
}

/** Milliseconds that the server asks the client to wait, at least, before it tries again. */
export function askedPauseMs(error: QuorateError | undefined): number {
  return error instanceof Overloaded ? error.retryAfterMs : 0;
}

/**
 * Whether a call failed for a temporary reason, and did nothing. Whoever waits for longer than one call takes
 * repeats the call.
 */
export function isPassing(error: unknown): error is QuorateError {
  return (
    error instanceof QuorateError &&
    error.outcome === "did-not-happen" &&
    definitionOf(error).retry !== "never"
  );
}

const final: ReadonlySet<string> = new Set([
  "INVALID_ARGUMENT",
  "TOO_LARGE",
  "HISTORY_CHANGED",
  "CANCELLED",
  "CLOSED",
]);

/** The caller is not let in, or lacks a right. */
const refusalsOfRights: ReadonlySet<string> = new Set(["UNAUTHENTICATED", "PERMISSION_DENIED"]);

/** Errors that somebody has to do something about. */
const refusals: ReadonlySet<string> = new Set([...refusalsOfRights, "QUOTA_EXCEEDED", "SPACE_EXCEEDED"]);

/** Whether a call failed for lack of a right or of room. */
export function isRefusal(error: unknown): error is QuorateError {
  return error instanceof QuorateError && refusals.has(error.code);
}

/** Whether a call failed because the caller is not let in, or lacks a right. */
export function lacksRight(error: unknown): boolean {
  return error instanceof QuorateError && refusalsOfRights.has(error.code);
}

/**
 * Whether the client's own cluster has lost writes, as opposed to another cluster responding. That is final:
 * the cluster will reuse the lost revisions.
 */
export function isRollback({ code, message }: QuorateError): boolean {
  return code === "HISTORY_CHANGED" && message.includes(rollbackMessage);
}

/**
 * Whether a call failed for a reason that no waiting, new session or operator can remove. Whatever must last
 * as long as its program tries again after any other error. `isFirst`: it has never worked yet. Then a
 * refusal is final too, since that is how a mistake in the setup shows; later it waits until somebody has
 * done something about it.
 */
export function isFinal(error: unknown, isFirst = false): boolean {
  return !(error instanceof QuorateError) || final.has(error.code) || (isFirst && refusals.has(error.code));
}

/** Errors of a call that relied on what is lost by now, or on room that deletes and compaction make again. */
const losses: ReadonlySet<string> = new Set([
  "SESSION_EXPIRED",
  "FENCED",
  "SPACE_EXCEEDED",
  "LEASES_EXCEEDED",
]);

/**
 * Whether work that failed with this error can succeed when it begins again: something has passed, or will,
 * and the work itself need not be wrong. What its own signal cancelled is its own affair.
 */
export function isOvercome(error: unknown): error is QuorateError {
  if (error instanceof OutcomeUnknown) return !(error.cause instanceof Cancelled);
  return isPassing(error) || (error instanceof QuorateError && losses.has(error.code));
}

/**
 * Whether an answer leaves open what became of its mutation: a defect of the server may come before or after
 * the change, and a forgotten result did exist.
 */
export function leavesOpen(error: QuorateError): boolean {
  return definitionOf(error).mutation === "unknown";
}

/** Whether the state machine refused the mutation, and will repeat that answer for its sequence number. */
export function isDecided(error: QuorateError): boolean {
  return definitionOf(error).mutation === "decided";
}
