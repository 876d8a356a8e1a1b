import { nodeBounds } from "../bounds.ts";

/** How much of the log to keep from before the durable index. */
export interface LogRetention {
  /** Number of entries to retain for followers that are temporarily down. */
  readonly logEntriesKept: number;
  /** Maximum bytes of entries to keep. */
  readonly logBytesKept: number;
}

/** Which parts of the log are still needed. */
export interface LogNeeds {
  /**
   * The index up to which the state is durable. Later entries are needed for a restart and are kept
   * regardless of size.
   */
  readonly durableIndex: number;
  /**
   * The index of a snapshot whose recipient still needs the entries after it, or Infinity if there is none.
   */
  readonly heldIndex: number;
  /** The last entry of a lost segment. The log cannot be kept up to there, whoever needs it. */
  readonly lostIndex?: number | undefined;
}

/** During a snapshot transfer, the log retains up to this multiple of `logEntriesKept`. */
const HELD_LOGS_MAX = 10;

/**
 * Returns the index up to which the log may be trimmed. Entries are kept for followers according to the
 * retention settings, and longer during a snapshot transfer. The byte limit always applies, because a full
 * disk stops the node. A follower that needs trimmed entries is sent a new snapshot.
 *
 * Invariant: the result never exceeds the durable index, or a restart would find a gap between state and log.
 */
export function cutIndex(
  log: { startKeeping(bytesMax: number): number },
  { durableIndex, heldIndex, lostIndex = 0 }: LogNeeds,
  { logEntriesKept, logBytesKept }: LogRetention,
): number {
  // At least `logEntriesHeldMin`: a small retention does not shorten the transfer, which would restart
  // forever if the log were trimmed past it.
  const heldEntriesMax = Math.max(HELD_LOGS_MAX * logEntriesKept, nodeBounds.logEntriesHeldMin);
  const held = Math.max(heldIndex, durableIndex - heldEntriesMax);
  const byEntries = Math.min(durableIndex - logEntriesKept, held);
  return Math.min(durableIndex, Math.max(byEntries, log.startKeeping(logBytesKept), lostIndex));
}
