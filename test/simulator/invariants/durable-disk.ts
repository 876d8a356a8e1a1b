import type { HardState, LogEntry, LogPosition } from "../../../server/src/raft/index.ts";

/** The durable content of one node's disk, tracked independently of the node's process. */
export class DurableDisk {
  readonly nodeId: number;
  term = 0;
  vote = 0;
  /** Whether a fault destroyed the whole disk. */
  destroyed = false;
  /** Applied index of the state on disk. */
  stateIndex = 0;
  #start: LogPosition = { index: 0, term: 0 };
  // The term of each entry in the log, in order.
  #terms: number[] = [];
  // Ranges of entries destroyed by faults, each with the index before the range and the entries' terms.
  readonly #lost: { readonly start: number; readonly terms: readonly number[] }[] = [];

  constructor(nodeId: number) {
    this.nodeId = nodeId;
  }

  /** The position before the first entry. */
  get start(): LogPosition {
    return this.#start;
  }

  get lastIndex(): number {
    return this.#start.index + this.#terms.length;
  }

  /**
   * Returns the term at `index`, which may be the `start` position, or undefined if it is outside the log.
   */
  termAt(index: number): number | undefined {
    if (index === this.#start.index) return this.#start.term;
    return this.#terms[index - this.#start.index - 1];
  }

  /**
   * Whether the disk has the entry with this index and term, either in its log or compacted into its state.
   */
  holds(index: number, term: number): boolean {
    return index < this.#start.index || this.termAt(index) === term;
  }

  /** Whether the disk has the entry, or had it until a fault destroyed it. */
  held(index: number, term: number): boolean {
    if (this.holds(index, term)) return true;
    return this.#lost.some(({ start, terms }) => index <= start || terms[index - start - 1] === term);
  }

  setHardState({ term, vote }: HardState): void {
    this.term = term;
    this.vote = vote;
  }

  /** Writes entries, first truncating the log at the index of the first new entry. */
  write(entries: readonly LogEntry[]): void {
    const first = entries[0];
    if (first === undefined) return;
    this.#terms.length = Math.min(this.#terms.length, Math.max(0, first.index - this.#start.index - 1));
    for (const entry of entries) this.#terms.push(entry.term);
  }

  /** Drops the entries up to `start`. */
  cut(start: LogPosition): void {
    if (start.index <= this.#start.index) return;
    this.#terms = this.#terms.slice(start.index - this.#start.index);
    this.#start = start;
  }

  /** Records a snapshot installation, which replaces everything except the hard state. */
  install(position: LogPosition): void {
    this.#terms = [];
    this.#start = position;
    this.stateIndex = position.index;
  }

  /** Records the loss of the entries from `fromIndex` on. 0 means the whole disk. */
  lose(fromIndex: number): void {
    this.#lost.push({ start: this.#start.index, terms: [...this.#terms] });
    if (fromIndex > 0) {
      this.#terms.length = Math.min(this.#terms.length, Math.max(0, fromIndex - this.#start.index - 1));
      return;
    }
    this.destroyed = true;
    this.#terms = [];
    this.#start = { index: 0, term: 0 };
    this.stateIndex = 0;
    this.term = 0;
    this.vote = 0;
  }
}
