/**
 * Versions in a block. A growing array is copied whole, and the arrays of keys that are written together grow
 * together, so a long history is stored in blocks.
 */
const BLOCK_VERSIONS = 1_024;

// Position of each field in the pair of numbers that describes a version.
const REVISION = 0;
const SEQ = 1;

/** The revisions and seqs of a key's retained older versions, oldest first. A negative seq marks a delete. */
export class OlderVersions {
  /** The full blocks before `#last`. Most keys have none. */
  #full: number[][] | undefined;
  #last: number[];
  /** The number of compacted versions at the start of the first block. */
  #head = 0;

  /** Creates the list with its first version. The arguments are as for `push`. */
  constructor(revision: number, seq: number) {
    this.#last = [revision, seq];
  }

  get isEmpty(): boolean {
    return this.#head === this.#end;
  }

  /** Adds the next version; its seq is negative for a delete. */
  push(revision: number, seq: number): void {
    if (this.#last.length === 2 * BLOCK_VERSIONS) {
      this.#full ??= [];
      this.#full.push(this.#last);
      this.#last = [];
    }
    this.#last.push(revision, seq);
  }

  /** Removes the oldest version, which must exist, and returns its seq. */
  forgetOldest(): number {
    const seq = this.#field(this.#head, SEQ);
    this.#head += 1;
    if (this.#full?.length) {
      if (this.#head === BLOCK_VERSIONS) {
        this.#full.shift();
        this.#head = 0;
      }
    } else if (this.#head > 16 && this.#head > this.#end / 2) {
      this.#last = this.#last.slice(2 * this.#head);
      this.#head = 0;
    }
    return Math.abs(seq);
  }

  /**
   * Yields the versions from revision `from` to `to`, as (revision, seq) pairs. A compaction invalidates the
   * iterator.
   */
  *between(from: number, to: number): Generator<readonly [number, number]> {
    for (let at = this.#firstAfter(from - 1); at < this.#end; at += 1) {
      const revision = this.#field(at, REVISION);
      if (revision > to) return;
      yield [revision, this.#field(at, SEQ)];
    }
  }

  /** The seq of the version that was current at `revision`; 0 if the key did not exist yet. */
  seqAt(revision: number): number {
    const next = this.#firstAfter(revision);
    return next === this.#head ? 0 : this.#field(next - 1, SEQ);
  }

  /** The position after the last version. */
  get #end(): number {
    return (this.#full?.length ?? 0) * BLOCK_VERSIONS + this.#last.length / 2;
  }

  #field(position: number, field: number): number {
    const block = this.#full?.[Math.floor(position / BLOCK_VERSIONS)] ?? this.#last;
    return block[2 * (position % BLOCK_VERSIONS) + field] ?? 0;
  }

  /** The position of the first version with a revision above `revision`. */
  #firstAfter(revision: number): number {
    let low = this.#head;
    let high = this.#end;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#field(middle, REVISION) <= revision) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
