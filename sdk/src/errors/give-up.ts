import { isWireErrorCode } from "@quorate/proto";
import { isPassing } from "./classification.js";
import { DeadlineExceeded, type QuorateError } from "./quorate-error.js";
import { errorOfCode } from "./wire-error.js";

/** Persistent errors, which are more informative than a timeout. */
const telling: ReadonlySet<string> = new Set(["HISTORY_CHANGED", "UNAUTHENTICATED"]);

/**
 * Builds the error for an expired deadline. It reports the last known failure, since "no quorum" is more
 * useful than "timed out". `message` names the call and its timeout; `reason` optionally describes the
 * failure in more detail.
 */
export function gaveUp(
  message: string,
  trouble: QuorateError | undefined,
  reason = `last: ${trouble?.message}`,
): QuorateError {
  if (trouble === undefined) return new DeadlineExceeded(message);
  const { code } = trouble;
  const detailed = `${message}; ${reason}`;
  const options = { cause: trouble };
  return isWireErrorCode(code) && (isPassing(trouble) || telling.has(code))
    ? errorOfCode(code, detailed, 0, options)
    : new DeadlineExceeded(detailed, options);
}
