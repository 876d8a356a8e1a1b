/**
 * Maps each readable revision to the sequence number of its first change. Most revisions have one change, so
 * only the revisions at which `seq - revision` changes are stored.
 */
export class RevisionIndex {
  readonly #revisions: number[] = [];
  readonly #offsets: number[] = [];
  #lastRevision = 0;

  /** Records the next change. Revisions must follow each other without gaps. */
  add(revision: number, seq: number): void {
    if (revision <= this.#lastRevision) return;
    this.#lastRevision = revision;
    if (this.#offsets.at(-1) === seq - revision) return;
    this.#revisions.push(revision);
    this.#offsets.push(seq - revision);
  }

  /**
   * Returns the sequence number of the first change at or after `revision`, or undefined if there is none.
   */
  firstSeqFrom(revision: number): number | undefined {
    const [first] = this.#revisions;
    if (first === undefined || revision > this.#lastRevision) return undefined;
    return Math.max(revision, first) + (this.#offsets[this.#positionOf(revision)] ?? 0);
  }

  /** Forgets the revisions below this one. */
  compact(revision: number): void {
    const count = revision > this.#lastRevision ? this.#revisions.length : this.#positionOf(revision);
    this.#revisions.splice(0, count);
    this.#offsets.splice(0, count);
  }

  /** Returns the position of the last stored revision at or below `revision`, or 0 if there is none. */
  #positionOf(revision: number): number {
    let [low, high] = [1, this.#revisions.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#revisions[middle] ?? 0) <= revision) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }
}
