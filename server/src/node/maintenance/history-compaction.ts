import { bounds } from "../../bounds.js";
import { HistoryAges } from "./history-ages.js";

/** History is compacted once it is this many times as long as what is kept. */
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
  /** The revision at which a put was last refused because history took the space; 0 for none known. */
  readonly curableRefusalRevision: number;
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
 * Decides, at the leader, up to which revision to compact history: whatever exceeds the number of revisions
 * or the time to keep, and more when space runs out, since history is worth less than writes. The decision is
 * only proposed: all nodes compact when they apply it, at the same index of the log.
 */
export class HistoryCompaction {
  readonly #retention: HistoryRetention;
  readonly #ages: HistoryAges;
  /** Since when readers have held back a compaction that is due. */
  #heldSinceMs: number | undefined;

  constructor(retention: HistoryRetention) {
    this.#retention = retention;
    this.#ages = new HistoryAges(retention.historyKeptMs);
  }

  /** The revision to compact at now; undefined when there is nothing to do. A leader calls this regularly. */
  due(nowMs: number, state: HistoryState): number | undefined {
    const { revision, compactedRevision } = state;
    let old = this.#byCount(state);
    if (this.#retention.historyKeptMs !== 0) {
      this.#ages.note(nowMs, revision);
      old = Math.max(old, this.#ages.oldRevision(nowMs));
    }
    const step = Math.min(
      old,
      this.#readUpTo(old, nowMs, state),
      compactedRevision + bounds.historyForgottenMax,
    );
    const target = Math.max(step, bySpace(state), byRefusal(state));
    return target > compactedRevision ? target : undefined;
  }

  /** Leader or term changed. */
  leaderChanged(): void {
    this.#ages.clear();
    this.#heldSinceMs = undefined;
  }

  /**
   * The revision up to which readers allow compaction; they are ignored once they have held it back for too
   * long.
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
 * Compacts all of the history when a put was refused because of it, however small its share: the next attempt
 * should succeed.
 *
 * Invariant: this is due from the refusal until a compaction at its revision or a later one is applied,
 * whoever leads. So a lost compaction is proposed again, an applied one is not, and neither is one that would
 * free nothing.
 */
function byRefusal({ revision, compactedRevision, curableRefusalRevision }: HistoryState): number {
  return curableRefusalRevision > compactedRevision ? revision : 0;
}

/**
 * Compacts the older half of the history when space begins to run out, all of it when it has almost run out.
 */
function bySpace({ revision, compactedRevision, ...state }: HistoryState): number {
  const { spaceBytes, historyBytes, spaceBytesMax, isMemoryLow } = state;
  if (isMemoryLow && historyBytes > 0) return revision;
  if (spaceBytesMax === 0 || historyBytes === 0) return 0;
  const used = spaceBytes / spaceBytesMax;
  if (used >= bounds.spaceFullRatio) return revision;
  const worthIt = historyBytes / spaceBytesMax >= 1 - bounds.spaceFullRatio;
  if (used < bounds.spaceTightRatio || !worthIt) return 0;
  return Math.ceil((compactedRevision + revision) / 2);
}
