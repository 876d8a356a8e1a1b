/** Moments that are remembered: all of the last minutes, and of earlier ones fewer and fewer. */
const MARKS_MAX = 4_096;

interface Mark {
  readonly revision: number;
  readonly timeMs: number;
}

/** When this node reached its revisions: keys have no times, since a state must be the same on all nodes. */
export class RevisionTimes {
  #marks: Mark[] = [];

  /** Notes the revision that the node has at a moment, in milliseconds since 1970. */
  note(revision: number, timeMs: number): void {
    const last = this.#marks.at(-1);
    if (last?.revision === revision) return;
    // A restored backup begins another history.
    if (last !== undefined && revision < last.revision) this.#marks = [];
    this.#marks.push({ revision, timeMs });
    if (this.#marks.length <= MARKS_MAX) return;
    const older = this.#marks.slice(0, MARKS_MAX / 2);
    // The first one tells from where on times are known.
    this.#marks = [...older.filter((_, at) => at % 2 === 0), ...this.#marks.slice(MARKS_MAX / 2)];
  }

  /**
   * When a revision was here at the latest; undefined if that was before this node began to look, or is still
   * to come.
   */
  timeOf(revision: number): number | undefined {
    let [from, to] = [0, this.#marks.length];
    while (from < to) {
      const middle = (from + to) >> 1;
      if ((this.#marks[middle]?.revision ?? 0) < revision) from = middle + 1;
      else to = middle;
    }
    return from === 0 ? undefined : this.#marks[from]?.timeMs;
  }
}
