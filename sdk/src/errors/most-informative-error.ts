import type { QuorateError } from "./quorate-error.js";

/**
 * Chooses which of two errors to report: that a node answered, and has no quorum or another history, says
 * more than that others could not be reached, whichever came last.
 */
export function mostInformativeError(before: QuorateError | undefined, latest: QuorateError): QuorateError {
  return before !== undefined && isTelling(before) && !isTelling(latest) ? before : latest;
}

function isTelling({ code }: QuorateError): boolean {
  return code === "NO_QUORUM" || code === "HISTORY_CHANGED";
}
