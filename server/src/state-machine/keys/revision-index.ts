/**
 * The seq of the first change of each readable revision. Most revisions have one change, so it stores only
 * the revisions at which the difference between seq and revision changes.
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

  /** The seq of the first change at or after `revision`; undefined if there is none. */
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

  /** The position of the last stored revision that is not above this one, or 0. */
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
