import { isWireErrorCode } from "#proto";
import { isTemporary } from "./classification.ts";
import { DeadlineExceeded, type QuorateError } from "./quorate-error.ts";
import { errorOfCode } from "./wire-error.ts";

/** Persistent errors, which are more informative than a timeout. */
const persistentCodes: ReadonlySet<string> = new Set(["HISTORY_CHANGED", "UNAUTHENTICATED"]);

/**
 * Builds the error for an expired deadline. It reports the last known failure, since "no quorum" is more
 * useful than "timed out". `message` names the call and its timeout; `reason` optionally describes the
 * failure in more detail.
 */
export function gaveUp(
  message: string,
  lastError: QuorateError | undefined,
  reason = `last: ${lastError?.message}`,
): QuorateError {
  if (lastError === undefined) return new DeadlineExceeded(message);
  const { code } = lastError;
  const detailed = `${message}; ${reason}`;
  const options = { cause: lastError };
  return isWireErrorCode(code) && (isTemporary(lastError) || persistentCodes.has(code))
    ? errorOfCode(code, detailed, 0, options)
    : new DeadlineExceeded(detailed, options);
}
