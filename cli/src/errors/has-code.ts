import type { QuorateErrorCode } from "#sdk";

/**
 * Whether an error is a cluster error with this code. Avoids `instanceof`, which would require loading the
 * SDK.
 */
export function hasCode(error: unknown, code: QuorateErrorCode): error is Error {
  return error instanceof Error && "code" in error && error.code === code && "outcome" in error;
}
