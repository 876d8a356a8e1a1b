import type { ErrorResult, RefusalCode } from "./result.js";

/**
 * Builds the result of a rejected command or read, which changed nothing. `revision` is as in ErrorResult.
 */
export function refuse(code: RefusalCode, message: string, revision = 0): ErrorResult {
  return { kind: "error", code, message, revision };
}
