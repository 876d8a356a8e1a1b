import { bounds } from "../../bounds.js";

/** How much of the log to keep from before the durable index. */
export interface LogRetention {
  /** Entries to keep for followers that were away for a while. */
  readonly logEntriesKept: number;
  /** Maximum bytes of entries to keep. */
  readonly logBytesKept: number;
}

/** Which parts of the log are still needed. */
export interface LogNeeds {
  /**
   * The index up to which the state is durable: later entries are needed for a restart, whatever room they
   * take.
   */
  readonly durableIndex: number;
  /** Index of a snapshot whose follower needs the log from there; infinite when there is none. */
  readonly heldIndex: number;
}

/** During a snapshot transfer, the log retains up to this multiple of `logEntriesKept`. */
const HELD_LOGS_MAX = 10;

/**
 * The index up to which the log may be cut. Entries are kept for followers as the retention says, and longer
 * while a snapshot is on its way; but the limit on bytes holds even then, since a full disk stops the node. A
 * follower that is left behind gets a snapshot, or another one.
 *
 * Invariant: never past the durable index, or a restart would find a gap between state and log.
 */
export function cutIndex(
  log: { startKeeping(bytesMax: number): number },
  { durableIndex, heldIndex }: LogNeeds,
  { logEntriesKept, logBytesKept }: LogRetention,
): number {
  // At least `logEntriesHeldMin`: a small retention does not shorten the transfer, which would restart
  // forever if the log were trimmed past it.
  const heldEntriesMax = Math.max(HELD_LOGS_MAX * logEntriesKept, bounds.logEntriesHeldMin);
  const held = Math.max(heldIndex, durableIndex - heldEntriesMax);
  const byEntries = Math.min(durableIndex - logEntriesKept, held);
  return Math.min(durableIndex, Math.max(byEntries, log.startKeeping(logBytesKept)));
}
