import type { Change } from "../../../server/src/state-machine/index.ts";

/** Minimum number of empty rows before a table is compacted. */
const EMPTY_ROWS_MIN = 64;

/**
 * The change history, one row per change, keyed by sequence number. Rows are appended in order, and cleared
 * by compaction.
 */
export class ChangeTable {
  // Parallel arrays of ascending sequence numbers and their rows. A deleted row is undefined.
  #seqs: number[];
  #rows: (Change | undefined)[];
  #empty: number;

  constructor(changes: readonly Change[] = []) {
    this.#seqs = changes.map(({ seq }) => seq);
    this.#rows = [...changes];
    this.#empty = 0;
  }

  copy(): ChangeTable {
    return new ChangeTable([...this.all()]);
  }

  /** The highest sequence number ever used; 0 for none. */
  get lastSeq(): number {
    return this.#seqs[this.#seqs.length - 1] ?? 0;
  }

  append(change: Change): void {
    this.#seqs.push(change.seq);
    this.#rows.push(change);
  }

  delete(seq: number): void {
    const at = this.#find((_, each) => each >= seq);
    if (this.#seqs[at] !== seq || this.#rows[at] === undefined) return;
    this.#rows[at] = undefined;
    this.#empty += 1;
    if (this.#empty > EMPTY_ROWS_MIN && this.#empty > this.#rows.length / 2) this.#cut();
  }

  get(seq: number): Change | undefined {
    const at = this.#find((_, each) => each >= seq);
    return this.#seqs[at] === seq ? this.#rows[at] : undefined;
  }

  /** Yields the rows with a revision of at least `revision`, in order. */
  *from(revision: number): Generator<Change> {
    // Binary search by revision. For a deleted row, use the revision of the next existing row.
    const first = this.#find((at) => {
      const next = this.#next(at);
      return next === undefined || next.revision >= revision;
    });
    for (let at = first; at < this.#rows.length; at += 1) {
      const row = this.#rows[at];
      if (row !== undefined) yield row;
    }
  }

  /** Yields every row in order. */
  *all(): Generator<Change> {
    for (const row of this.#rows) if (row !== undefined) yield row;
  }

  #next(from: number): Change | undefined {
    for (let at = from; at < this.#rows.length; at += 1) {
      const row = this.#rows[at];
      if (row !== undefined) return row;
    }
    return undefined;
  }

  /** Binary search for the first position at which the monotonic predicate `reached` is true. */
  #find(reached: (at: number, seq: number) => boolean): number {
    let low = 0;
    let high = this.#seqs.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (reached(middle, this.#seqs[middle] ?? 0)) high = middle;
      else low = middle + 1;
    }
    return low;
  }

  #cut(): void {
    const last = this.#rows.length - 1;
    // Keep the last sequence number even if its row is deleted, so that it is never reused.
    this.#seqs = this.#seqs.filter((_, at) => this.#rows[at] !== undefined || at === last);
    this.#rows = this.#rows.filter((row, at) => row !== undefined || at === last);
    this.#empty = this.#rows[this.#rows.length - 1] === undefined ? 1 : 0;
  }
}
