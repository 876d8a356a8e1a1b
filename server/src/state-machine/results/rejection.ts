import type { ErrorResult, RejectionCode } from "./result.ts";

/**
 * Builds the result of a rejected command or read, which changed nothing. `revision` is as in ErrorResult.
 */
export function reject(code: RejectionCode, message: string, revision = 0): ErrorResult {
  return { kind: "error", code, message, revision };
}
