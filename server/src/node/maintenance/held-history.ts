import { bounds } from "../../bounds.js";

/** The oldest revision that another node reported as being read or kept, and when. */
interface ReportedHold {
  readonly revision: number;
  readonly loggedMs: number;
}

/**
 * Which revisions are being read: the leader compacts those only when space runs out. Times are monotonic.
 *
 * Invariant: a client that reads a list in pages as of one revision gets every page as of that revision,
 * whichever node it asks and whoever leads, if it asks for each page within `historyHeldMs` and while there
 * is room. For this, followers tell the leader which revisions are being read from them, and the leader tells
 * them what it keeps, so that the next leader keeps it until the reader's next request is due. {@link
 * HistoryCompaction} makes sure that history is not kept for ever.
 */
export class HeldHistory {
  /** The revisions held through `hold`, which stay until their readers release them. */
  readonly #holds = new Set<{ readonly revision: number }>();
  /** When each revision was last read. */
  readonly #readings = new Map<number, number>();
  readonly #reports = new Map<number | "leader", ReportedHold>();

  /** Keeps `revision`, and all after it, while this node leads and until the returned function is called. */
  hold(revision: number): () => void {
    const hold = { revision };
    this.#holds.add(hold);
    return () => this.#holds.delete(hold);
  }

  /** A page of a list as of `revision` was read, and more pages follow. */
  readOn(revision: number, nowMs: number): void {
    this.#dropEnded(nowMs);
    this.#readings.set(revision, nowMs);
    // The newest hold can be dropped, because the older ones also protect its revision.
    if (this.#readings.size > bounds.historyHeldMax)
      this.#readings.delete(Math.max(...this.#readings.keys()));
  }

  /**
   * A follower reported the oldest revision being read from it, or the leader the oldest that it keeps; 0 for
   * none.
   */
  heard(reporter: number | "leader", revision: number, nowMs: number): void {
    if (revision === 0) this.#reports.delete(reporter);
    else this.#reports.set(reporter, { revision, loggedMs: nowMs });
  }

  /** The oldest revision that is being read from this node; Infinity for none. */
  own(nowMs: number): number {
    this.#dropEnded(nowMs);
    let oldest = Number.POSITIVE_INFINITY;
    for (const { revision } of this.#holds) oldest = Math.min(oldest, revision);
    for (const revision of this.#readings.keys()) oldest = Math.min(oldest, revision);
    return oldest;
  }

  /** The oldest revision that is being read from any node, as far as this one knows; Infinity for none. */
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
