import { invariant } from "../invariant.ts";
import { CHANGE_LOG_BYTES_MAX, CHANGE_LOG_COUNT_MAX } from "../limits.ts";
import type { Change } from "./entry.ts";
import { StoredEntry } from "./stored-entry.ts";

/** The memory overhead of a change beyond its key and values, in bytes. */
const OVERHEAD_BYTES = 200;

/**
 * A contiguous in-memory window of recent changes. It serves watches and holds the versions that are not on
 * disk yet. Only such unwritten changes can make it exceed its limits.
 */
export class ChangeLog {
  readonly #countMax: number;
  readonly #bytesMax: number;
  // The changes in sequence order. Those before #head are evicted, and are removed when the array is next
  // compacted.
  #changes: Change[] = [];
  /** The size of each change, so that dropping a million changes reads none of them. */
  #sizes: number[] = [];
  #head = 0;
  #bytes = 0;
  #pushedBytes = 0;
  #flushedSeq = 0;
  #firstRevision = 1;

  constructor(countMax: number = CHANGE_LOG_COUNT_MAX, bytesMax: number = CHANGE_LOG_BYTES_MAX) {
    this.#countMax = countMax;
    this.#bytesMax = bytesMax;
  }

  /** Every change of this revision and of all later ones is in the window. */
  get firstRevision(): number {
    return this.#firstRevision;
  }

  /** Whether the window has every change after `revision`. */
  hasAllAfter(revision: number): boolean {
    return revision + 1 >= this.firstRevision;
  }

  /** Bytes of all changes that were ever appended. */
  get pushedBytes(): number {
    return this.#pushedBytes;
  }

  /** How many changes the window holds. */
  get length(): number {
    return this.#changes.length - this.#head;
  }

  /** Appends the next change. */
  push(change: Change): void {
    const last = this.#changes[this.#changes.length - 1];
    if (last !== undefined && this.length > 0) {
      invariant(change.seq === last.seq + 1, () => `change ${change.seq} follows ${last.seq}`);
      const isInOrder = change.revision >= last.revision || last.revision < this.#firstRevision;
      invariant(isInOrder, () => `revision ${change.revision} follows ${last.revision}`);
    }
    this.#changes.push(change);
    const bytes = bytesOf(change);
    this.#sizes.push(bytes);
    this.#bytes += bytes;
    this.#pushedBytes += bytes;
    this.#enforce();
  }

  /**
   * Makes the window begin at a revision above all of its changes. Earlier changes stay only until they are
   * on disk, and more of them may be appended in any order.
   */
  skipTo(firstRevision: number): void {
    this.#firstRevision = firstRevision;
  }

  /** Empties the window, which will begin at `firstRevision`. */
  restart(firstRevision: number): void {
    this.#changes = [];
    this.#sizes = [];
    this.#head = 0;
    this.#bytes = 0;
    this.#firstRevision = firstRevision;
  }

  /**
   * Evicts the oldest changes until the window is within its limits. Only changes up to `flushedSeq`, which
   * are on disk, are evicted.
   */
  trim(flushedSeq: number): void {
    this.#flushedSeq = Math.max(this.#flushedSeq, flushedSeq);
    this.#enforce();
  }

  /** Returns the change with this sequence number, or undefined if it is outside the window. */
  bySeq(seq: number): Change | undefined {
    const first = this.#changes[this.#head];
    if (first === undefined || seq < first.seq) return undefined;
    return this.#changes[this.#head + seq - first.seq];
  }

  /** Returns the changes with sequence number `seq` or higher. */
  since(seq: number): Change[] {
    const first = this.#changes[this.#head];
    if (first === undefined) return [];
    return this.#changes.slice(this.#head + Math.max(0, seq - first.seq));
  }

  /**
   * Returns up to `limit` changes in order, starting at `revision` and skipping those with a sequence number
   * below `seq`.
   * @throws Error if the window starts after `revision`. Check `firstRevision` first, and read older changes
   * from disk.
   */
  from(revision: number, limit: number, seq = 0): Change[] {
    invariant(
      revision >= this.#firstRevision,
      () => `revision ${revision} is before the window at ${this.#firstRevision}`,
    );
    let low = this.#head;
    let high = this.#changes.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const change = this.#changes[middle];
      if (change !== undefined && (change.revision < revision || change.seq < seq)) low = middle + 1;
      else high = middle;
    }
    return this.#changes.slice(low, low + limit);
  }

  #enforce(): void {
    const oldest = this.#changes[this.#head];
    if (oldest === undefined) return;
    const from = this.#head;
    const flushedEnd = Math.min(this.#changes.length, from + this.#flushedSeq - oldest.seq + 1);
    while (this.#head < flushedEnd && (this.length > this.#countMax || this.#bytes > this.#bytesMax)) {
      this.#bytes -= this.#sizes[this.#head] ?? 0;
      this.#head += 1;
    }
    if (this.#head === from) return;
    const dropped = this.#changes[this.#head - 1] ?? oldest;
    this.#firstRevision = Math.max(this.#firstRevision, dropped.revision + 1);
    // Cut the array when half of it is dropped: each change is moved at most once on average. Until then the
    // dropped ones stay referenced, which is at most another window's worth.
    if (this.#head > this.#changes.length / 2) {
      this.#changes = this.#changes.slice(this.#head);
      this.#sizes = this.#sizes.slice(this.#head);
      this.#head = 0;
    }
  }
}

function bytesOf(change: Change): number {
  const entry = change.entry === undefined ? 0 : change.entry.value.length;
  const previous = change.previous instanceof StoredEntry ? 0 : (change.previous?.value.length ?? 0);
  return change.key.length + entry + previous + OVERHEAD_BYTES;
}
