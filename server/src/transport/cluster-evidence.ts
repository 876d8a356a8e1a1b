import type { Metadata } from "@grpc/grpc-js";

/**
 * The history ID and data directory ID that a caller expects the called node to have; "" if not known yet.
 *
 * Two clusters with the same token and member names have the same cluster ID and member IDs, and a reused IP
 * address can connect them by accident. Only these random values distinguish them. They are not secrets: TLS
 * protects against attackers. A copy of a cluster has even these values, and differs only in its scope.
 */
export interface ClusterEvidence {
  readonly historyId: string;
  /** The ID of the called node's data directory. */
  readonly incarnation: string;
}

const HISTORY_KEY = "quorate-peer-history";
const INCARNATION_KEY = "quorate-to-incarnation";

/** Whether the caller expects this history, whichever member it believes that it is calling. */
export function isSameHistory(metadata: Metadata, historyId: string): boolean {
  return metadata.get(HISTORY_KEY)[0] === historyId;
}

export function addEvidence(metadata: Metadata, { historyId, incarnation }: ClusterEvidence): void {
  if (historyId !== "") metadata.set(HISTORY_KEY, historyId);
  if (incarnation !== "") metadata.set(INCARNATION_KEY, incarnation);
}

/**
 * Checks the history ID and data directory ID that a caller expects against this node's, to tell whether both
 * belong to the same cluster. New nodes send neither.
 */
export function compareEvidence(metadata: Metadata, own: ClusterEvidence): "same" | "different" | "unknown" {
  const pairs = [
    [metadata.get(HISTORY_KEY)[0], own.historyId],
    [metadata.get(INCARNATION_KEY)[0], own.incarnation],
  ].filter(([sent, actual]) => sent !== undefined && actual !== "");
  if (pairs.length === 0) return "unknown";
  return pairs.every(([sent, actual]) => sent === actual) ? "same" : "different";
}
