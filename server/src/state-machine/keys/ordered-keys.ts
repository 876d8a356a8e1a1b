import { ORDERED_CHUNK_KEYS_MAX } from "../limits.ts";
import type { StepBudget } from "../step-budget.ts";
import type { Key } from "./key.ts";

/**
 * The sampling interval for dividing keys into parts. It is prime, since key patterns often repeat with a
 * round period.
 */
const SAMPLE_STRIDE = 61;
/**
 * Number of samples per partition. A partition then has about 8,000 keys, which take a few milliseconds to
 * sort.
 */
const SAMPLES_PER_PART = 128;
/**
 * Number of keys per chunk in a bulk load. Chunks are not filled completely, or the first insertion would
 * split them.
 */
const FILLED_CHUNK_KEYS = (ORDERED_CHUNK_KEYS_MAX * 3) / 4;

/**
 * A sorted set of keys, stored as a list of sorted chunks (a two-level B-tree). With a million keys, finding
 * a chunk takes about 12 comparisons, searching it takes 9, and an insert moves a few hundred references.
 */
export class OrderedKeys {
  // Invariant: no chunk is empty, and #firsts[i] is the first key of #chunks[i].
  #chunks: Key[][] = [];
  #firsts: Key[] = [];
  #size = 0;
  // The chunk found by the last search. It is tried first, since consecutive lookups are often close
  // together.
  #hint = 0;

  get size(): number {
    return this.#size;
  }

  /** Adds `key`. Returns whether it was new. */
  add(key: Key): boolean {
    const at = this.#chunkOf(key);
    const chunk = this.#chunks[at];
    if (chunk === undefined) {
      // `push` would reserve room for more, but the sets of most leases keep one key.
      this.#chunks = [[key]];
      this.#firsts = [key];
      this.#size = 1;
      return true;
    }
    const last = chunk.length - 1;
    const offset = key > (chunk[last] ?? "") ? chunk.length : lowerBound(chunk, key);
    if (chunk[offset] === key) return false;
    this.#size += 1;
    if (offset === chunk.length) {
      // A run of rising keys fills chunks completely instead of leaving each one half full.
      if (chunk.length >= ORDERED_CHUNK_KEYS_MAX && at === this.#chunks.length - 1) {
        this.#chunks.push([key]);
        this.#firsts.push(key);
        return true;
      }
      chunk.push(key);
    } else {
      chunk.splice(offset, 0, key);
      if (offset === 0) this.#firsts[at] = key;
    }
    if (chunk.length > ORDERED_CHUNK_KEYS_MAX) this.#split(at, chunk);
    return true;
  }

  /**
   * Fills the empty set with distinct `keys`, in steps. Takes a third of the time of adding them one by one.
   */
  *fill(keys: readonly Key[], budget: StepBudget): Generator<undefined, void> {
    // Partition the keys by sampling and sort each partition separately. Sorting a million keys at once would
    // block the node for half a second.
    const few: Key[] = [];
    for (let at = 0; at < keys.length; at += SAMPLE_STRIDE) few.push(keys[at] ?? "");
    const firsts = few.sort().filter((_, at) => at % SAMPLES_PER_PART === 0);
    const parts = firsts.map((): Key[] => []);
    for (const key of keys) {
      if (budget.endsBeforeKeys(1)) yield;
      parts[Math.max(0, lastUpTo(firsts, key))]?.push(key);
    }
    for (const part of parts) {
      if (budget.endsBeforeKeys(part.length)) yield;
      part.sort();
      for (let at = 0; at < part.length; at += FILLED_CHUNK_KEYS) {
        const chunk = part.slice(at, at + FILLED_CHUNK_KEYS);
        this.#chunks.push(chunk);
        this.#firsts.push(chunk[0] ?? "");
      }
    }
    this.#size = keys.length;
  }

  /** Removes `key`. Returns whether it was there. */
  delete(key: Key): boolean {
    const at = this.#chunkOf(key);
    const chunk = this.#chunks[at];
    if (chunk === undefined) return false;
    const offset = lowerBound(chunk, key);
    if (chunk[offset] !== key) return false;
    this.#size -= 1;
    if (offset === 0) chunk.shift();
    else chunk.splice(offset, 1);
    const first = chunk[0];
    if (first === undefined) {
      this.#chunks.splice(at, 1);
      this.#firsts.splice(at, 1);
      return true;
    }
    this.#firsts[at] = first;
    const next = this.#chunks[at + 1];
    if (next !== undefined && chunk.length + next.length <= ORDERED_CHUNK_KEYS_MAX / 2) {
      for (const moved of next) chunk.push(moved);
      this.#chunks.splice(at + 1, 1);
      this.#firsts.splice(at + 1, 1);
    }
    return true;
  }

  /**
   * Counts the keys k with from <= k < to. An empty `to` means no upper bound. Takes time linear in the
   * number of chunks spanned.
   */
  count(from: Key, to: Key): number {
    if (to !== "" && to <= from) return 0;
    const firstAt = this.#chunkOf(from);
    const first = this.#chunks[firstAt];
    if (first === undefined) return 0;
    const start = lowerBound(first, from);
    const lastAt = to === "" ? this.#chunks.length - 1 : this.#chunkOf(to);
    let count = -start;
    for (let at = firstAt; at < lastAt; at += 1) count += this.#chunks[at]?.length ?? 0;
    const last = this.#chunks[lastAt] ?? [];
    return count + (to === "" ? last.length : lowerBound(last, to));
  }

  /** Returns a cursor at the first key at or after `from`. Modifying the set invalidates it. */
  seek(from: Key): OrderedCursor {
    const cursor = new OrderedCursor(this);
    cursor.seek(from);
    return cursor;
  }

  /** Yields the keys in order, starting at `from`. Modifying the set invalidates the iteration. */
  *from(from: Key): Generator<Key, void, undefined> {
    const cursor = this.seek(from);
    for (let key = cursor.key; key !== undefined; key = cursor.key) {
      yield key;
      cursor.next();
    }
  }

  /** Returns the first key at or after `from`, or undefined if there is none. */
  ceiling(from: Key): Key | undefined {
    const at = this.#chunkOf(from);
    const chunk = this.#chunks[at];
    if (chunk === undefined) return undefined;
    return chunk[lowerBound(chunk, from)] ?? this.#firsts[at + 1];
  }

  /** Returns the index of the chunk where `key` belongs, or 0 if the set is empty. Used by cursors. */
  chunkFor(key: Key): number {
    return this.#chunkOf(key);
  }

  /** Returns the chunk at the given index. Used by cursors. */
  chunk(at: number): readonly Key[] | undefined {
    return this.#chunks[at];
  }

  /** Returns the index of the last chunk whose first key is at or before `key`, or 0 if there is none. */
  #chunkOf(key: Key): number {
    const firsts = this.#firsts;
    const hint = this.#hint;
    const hinted = firsts[hint];
    if (hinted !== undefined && hinted <= key) {
      const after = firsts[hint + 1];
      if (after === undefined || key < after) return hint;
    }
    this.#hint = Math.max(0, lastUpTo(firsts, key));
    return this.#hint;
  }

  #split(at: number, chunk: Key[]): void {
    const upper = chunk.splice(chunk.length >>> 1);
    this.#chunks.splice(at + 1, 0, upper);
    this.#firsts.splice(at + 1, 0, upper[0] ?? "");
  }
}

/** Walks the keys of a set in order. */
export class OrderedCursor {
  readonly #keys: OrderedKeys;
  #at = 0;
  #chunk: readonly Key[] = [];
  #offset = 0;
  /** The current key, or undefined once the cursor is exhausted. */
  key: Key | undefined;

  constructor(keys: OrderedKeys) {
    this.#keys = keys;
    this.key = undefined;
  }

  /** Moves to the first key at or after `from`. */
  seek(from: Key): void {
    this.#at = this.#keys.chunkFor(from);
    this.#chunk = this.#keys.chunk(this.#at) ?? [];
    this.#offset = lowerBound(this.#chunk, from);
    this.#settle();
  }

  /** Moves to the next key. */
  next(): void {
    this.#offset += 1;
    this.#settle();
  }

  #settle(): void {
    if (this.#offset >= this.#chunk.length) {
      this.#at += 1;
      this.#chunk = this.#keys.chunk(this.#at) ?? [];
      this.#offset = 0;
    }
    this.key = this.#chunk[this.#offset];
  }
}

function lowerBound(chunk: readonly Key[], key: Key): number {
  let low = 0;
  let high = chunk.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((chunk[middle] ?? "") < key) low = middle + 1;
    else high = middle;
  }
  return low;
}

/**
 * Returns the index of the last key in the sorted `firsts` that is at or before `key`, or -1 if there is
 * none.
 */
function lastUpTo(firsts: readonly Key[], key: Key): number {
  let low = 0;
  let high = firsts.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((firsts[middle] ?? "") <= key) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}
