import { bounds } from "../../bounds.ts";
import { nodeBounds } from "../bounds.ts";

/** The oldest revision that another node reported as being read or kept, and when. */
interface ReportedHold {
  readonly revision: number;
  readonly loggedMs: number;
}

/**
 * Tracks the revisions that are being read. The leader compacts them only if space runs out. Times are
 * monotonic.
 *
 * Invariant: a client that pages through a list at a fixed revision gets every page at that revision, from
 * any node and across leader changes, provided that it requests each page within `historyHeldMs` and space
 * does not run out. To ensure this, followers report the revisions being read to the leader, and the leader
 * reports the revision it retains to them, so that the next leader retains it until the next page is due.
 * {@link HistoryCompaction} ensures that history is not retained forever.
 */
export class HeldHistory {
  /** The revisions held through `hold`, which stay until their readers release them. */
  readonly #holds = new Set<{ readonly revision: number }>();
  /** When each revision was last read. */
  readonly #readings = new Map<number, number>();
  readonly #reports = new Map<number | "leader", ReportedHold>();

  /**
   * Protects `revision` and all later ones from compaction while this node is leader. Returns a function that
   * releases the hold.
   */
  hold(revision: number): () => void {
    const hold = { revision };
    this.#holds.add(hold);
    return () => this.#holds.delete(hold);
  }

  /** Records that a page was read at `revision` and that more pages will follow. */
  holdForPaging(revision: number, nowMs: number): void {
    this.#dropEnded(nowMs);
    this.#readings.set(revision, nowMs);
    // The newest hold can be dropped, because the older ones also protect its revision.
    if (this.#readings.size > nodeBounds.historyHeldMax)
      this.#readings.delete(Math.max(...this.#readings.keys()));
  }

  /**
   * Records the oldest revision that a follower is serving reads at, or that the leader retains. 0 means
   * none.
   */
  record(reporter: number | "leader", revision: number, nowMs: number): void {
    if (revision === 0) this.#reports.delete(reporter);
    else this.#reports.set(reporter, { revision, loggedMs: nowMs });
  }

  /** Returns the oldest revision being read on this node, or Infinity if there is none. */
  own(nowMs: number): number {
    this.#dropEnded(nowMs);
    let oldest = Number.POSITIVE_INFINITY;
    for (const { revision } of this.#holds) oldest = Math.min(oldest, revision);
    for (const revision of this.#readings.keys()) oldest = Math.min(oldest, revision);
    return oldest;
  }

  /** Returns the oldest revision known to be in use by a read on any node, or Infinity if there is none. */
  oldest(nowMs: number): number {
    let oldest = this.own(nowMs);
    for (const { revision } of this.#reports.values()) oldest = Math.min(oldest, revision);
    return oldest;
  }

  #dropEnded(nowMs: number): void {
    for (const [revision, lastMs] of this.#readings) {
      if (nowMs - lastMs >= bounds.historyHeldMs) this.#readings.delete(revision);
    }
    for (const [reporter, { loggedMs }] of this.#reports) {
      if (nowMs - loggedMs >= bounds.historyHeldMs) this.#reports.delete(reporter);
    }
  }
}
