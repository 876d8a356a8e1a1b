import { bounds } from "../../bounds.ts";
import { nodeBounds } from "../bounds.ts";
import { HistoryAges } from "./history-ages.ts";

/** History is compacted once it exceeds the configured retention by this factor. */
const SLACK = 1.1;

/** The inputs of the compaction decision. */
export interface HistoryState {
  readonly revision: number;
  readonly compactedRevision: number;
  /** Bytes of everything retained, history included. */
  readonly spaceBytes: number;
  /** How many of these bytes are history. */
  readonly historyBytes: number;
  /** The limit on `spaceBytes`; 0 for none. */
  readonly spaceBytesMax: number;
  /**
   * The revision at which a put was last rejected for lack of space that compaction could free, or 0 if none
   * is known.
   */
  readonly curableNoSpaceRevision: number;
  /** Whether memory is low. History uses memory as well as disk space. */
  readonly isMemoryLow: boolean;
  /** The oldest revision being read, which is retained unless space is low; Infinity for none. */
  readonly heldRevision: number;
}

/** How much history is kept. */
export interface HistoryRetention {
  readonly historyRevisionsKept: number;
  /** Milliseconds; 0 for no bound. */
  readonly historyKeptMs: number;
}

/**
 * Decides, on the leader, up to which revision to compact. History beyond the retention count or period is
 * compacted, and more if space runs low, because accepting writes matters more. The compaction is proposed
 * through the log, so all nodes apply it at the same index.
 */
export class HistoryCompaction {
  readonly #retention: HistoryRetention;
  readonly #ages: HistoryAges;
  /** When readers first delayed the compaction that is now due. */
  #heldSinceMs: number | undefined;

  constructor(retention: HistoryRetention) {
    this.#retention = retention;
    this.#ages = new HistoryAges(retention.historyKeptMs);
  }

  /**
   * Returns the revision to compact at, or undefined if no compaction is due. Called periodically on the
   * leader.
   */
  due(nowMs: number, state: HistoryState): number | undefined {
    const { revision, compactedRevision } = state;
    let old = this.#byCount(state);
    if (this.#retention.historyKeptMs !== 0) {
      this.#ages.record(nowMs, revision);
      old = Math.max(old, this.#ages.oldRevision(nowMs));
    }
    const step = Math.min(
      old,
      this.#readUpTo(old, nowMs, state),
      compactedRevision + nodeBounds.historyForgottenMax,
    );
    const target = Math.max(step, bySpace(state), byRejection(state));
    return target > compactedRevision ? target : undefined;
  }

  /** Called when the leader or term changes. */
  leaderChanged(): void {
    this.#ages.clear();
    this.#heldSinceMs = undefined;
  }

  /**
   * Returns the highest revision that can be compacted without affecting readers. Readers that have delayed
   * compaction for too long are ignored.
   */
  #readUpTo(old: number, nowMs: number, { heldRevision }: HistoryState): number {
    if (heldRevision >= old) {
      this.#heldSinceMs = undefined;
      return heldRevision;
    }
    this.#heldSinceMs ??= nowMs;
    return nowMs - this.#heldSinceMs < bounds.historyHeldTotalMs ? heldRevision : old;
  }

  #byCount({ revision, compactedRevision }: HistoryState): number {
    const kept = this.#retention.historyRevisionsKept;
    return revision - compactedRevision < kept * SLACK ? 0 : revision - kept;
  }
}

/**
 * Compacts all history, however small, if a put was rejected for lack of space that compaction can free.
 *
 * Invariant: this compaction stays due, across leader changes, until one at or after the rejection's revision
 * is applied. A lost proposal is therefore repeated, but not an applied one or one that would free nothing.
 */
function byRejection({ revision, compactedRevision, curableNoSpaceRevision }: HistoryState): number {
  return curableNoSpaceRevision > compactedRevision ? revision : 0;
}

/**
 * Compacts for space or memory. Readers keep their revision until the history is as large as the space that is
 * left. Otherwise a nearly full store could not be backed up while anything is written.
 */
function bySpace(state: HistoryState): number {
  const { revision, spaceBytes, historyBytes, spaceBytesMax, isMemoryLow, heldRevision } = state;
  if (isMemoryLow && historyBytes > 0) return revision;
  const wanted = byUsage(state);
  return historyBytes < spaceBytesMax - spaceBytes ? Math.min(wanted, heldRevision) : wanted;
}

/**
 * Compacts the older half of the history when space begins to run out, all of it when it has almost run out.
 */
function byUsage({ revision, compactedRevision, ...state }: HistoryState): number {
  const { spaceBytes, historyBytes, spaceBytesMax } = state;
  if (spaceBytesMax === 0 || historyBytes === 0) return 0;
  const used = spaceBytes / spaceBytesMax;
  if (used >= bounds.spaceFullRatio) return revision;
  const worthIt = historyBytes / spaceBytesMax >= 1 - bounds.spaceFullRatio;
  if (used < bounds.spaceTightRatio || !worthIt) return 0;
  return Math.ceil((compactedRevision + revision) / 2);
}
