import type { QuorateErrorCode } from "#sdk";
import { violated } from "../invariants/violation.ts";
import type { ClientEvent } from "../observation.ts";

/**
 * The error codes that a simulated client may receive. Others cannot occur, because workloads never send
 * invalid, oversized or administrative requests, choose lease IDs, or request a result after acknowledging
 * it.
 */
const expected: ReadonlySet<string> = new Set<QuorateErrorCode>([
  "LEASE_NOT_FOUND",
  "SESSION_EXPIRED",
  "FENCED",
  "COMPACTED",
  "FUTURE_REVISION",
  "NO_QUORUM",
  "OUTCOME_UNKNOWN",
  "OVERLOADED",
  "UNAVAILABLE",
  "DEADLINE_EXCEEDED",
  "CANCELLED",
  "QUOTA_EXCEEDED",
  "SPACE_EXCEEDED",
  "SESSION_FULL",
  "COMPARE_FAILED",
  // Occurs when a configuration's keys are edited directly.
  "INVALID_DOCUMENT",
  "CLOSED",
]);

/** Errors that occur only when authentication was on. */
const authErrorCodes: ReadonlySet<string> = new Set<QuorateErrorCode>([
  "PERMISSION_DENIED",
  "UNAUTHENTICATED",
]);

/**
 * CODE: every error that a client receives is documented, is not an internal error, and does not blame a
 * valid request. `wasAsked` says whether authentication was ever on.
 */
export function checkCode(event: ClientEvent, wasAsked: boolean): void {
  const code = codeOf(event);
  if (code === undefined || expected.has(code) || (wasAsked && authErrorCodes.has(code))) return;
  violated("CODE", `client ${event.client} was told ${code} by ${event.kind}`, { ...event });
}

function codeOf(event: ClientEvent): string | undefined {
  switch (event.kind) {
    case "failed":
    case "unknown":
    case "lockFailed":
    case "callFailed":
    case "watchEnded":
      return event.code;
    default:
      return undefined;
  }
}
