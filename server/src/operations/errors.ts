import { errorDefinitions, isWireErrorCode, type WireErrorCode } from "#proto";
import type { Failure } from "../node/failure.ts";
import type { ErrorResult } from "../state-machine/index.ts";

export { rollbackMessage } from "#proto";
export type { WireErrorCode };

/** A failed request. The code indicates whether the request may have taken effect. */
export class RequestError extends Error {
  override readonly name = "RequestError";
  readonly kind = "failure";
  readonly code: WireErrorCode;
  readonly revision: number;
  /** Milliseconds after which to retry, if known. */
  readonly retryAfterMs: number | undefined;

  constructor(code: WireErrorCode, message: string, revision = 0, retryAfterMs?: number) {
    super(message);
    this.code = code;
    this.revision = revision;
    this.retryAfterMs = retryAfterMs;
  }
}

/** Everything that a call may fail with. */
export type Problem = Failure | ErrorResult | RequestError;

export function isProblem(outcome: { readonly kind: string }): outcome is Problem {
  return outcome.kind === "error" || outcome.kind === "failure";
}

/** Whether a change that failed with this code may have been applied. */
export function isOutcomeUnknown(code: string): boolean {
  return isWireErrorCode(code) && errorDefinitions[code].mutation === "unknown";
}

/** Converts a thrown value to a RequestError. Any other kind of exception indicates a server bug. */
export function problemOf(thrown: unknown): RequestError {
  return thrown instanceof RequestError
    ? thrown
    : new RequestError(
        "INTERNAL",
        `internal server error: ${thrown instanceof Error ? thrown.message : String(thrown)}`,
      );
}

/** Returns the error for a call whose client has stopped waiting. */
export function cancelled(): RequestError {
  return new RequestError("CANCELLED", "the client cancelled the call");
}

/** Converts a problem to a throwable error. */
export function errorOf(problem: Problem): RequestError {
  if (problem instanceof RequestError) return problem;
  const retryAfterMs = "retryAfterMs" in problem ? problem.retryAfterMs : undefined;
  return new RequestError(problem.code, problem.message, problem.revision, retryAfterMs);
}

/**
 * Converts a callback-style operation to a promise of its outcome.
 * @throws RequestError if the operation reports a problem.
 */
export async function outcomeOf<Value extends object>(
  start: (done: (outcome: Value | Problem) => void) => void,
): Promise<Value> {
  return await new Promise((resolve, reject) => {
    start((outcome) => {
      if ("code" in outcome) reject(errorOf(outcome));
      else resolve(outcome);
    });
  });
}
