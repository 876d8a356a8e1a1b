import type { QuorateError } from "./quorate-error.ts";

/**
 * Chooses which of two errors to report. A response such as no quorum or a changed history is preferred to a
 * connection failure, regardless of their order.
 */
export function mostInformativeError(
  before: QuorateError | undefined,
  latestError: QuorateError,
): QuorateError {
  return before !== undefined && isInformative(before) && !isInformative(latestError) ? before : latestError;
}

function isInformative({ code }: QuorateError): boolean {
  return code === "NO_QUORUM" || code === "HISTORY_CHANGED" || code === "UNAUTHENTICATED";
}
