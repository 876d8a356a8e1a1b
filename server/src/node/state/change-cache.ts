import type { Change } from "../../state-machine/index.ts";

/** The memory overhead of a change beyond its key and value, in bytes. */
const OVERHEAD_BYTES = 400;

/**
 * The changes that were recently read from one state file, by seq. A change is immutable, so nothing here is
 * ever stale. Two generations approximate LRU order without reordering on each hit.
 */
export class ChangeCache {
  readonly #generationBytesMax: number;
  #young = new Map<number, Change>();
  #old = new Map<number, Change>();
  #youngBytes = 0;

  constructor(bytesMax: number) {
    this.#generationBytesMax = bytesMax / 2;
  }

  /** Returns the cached change, calling `read` on a cache miss. */
  get(seq: number, read: () => Change): Change {
    const young = this.#young.get(seq);
    if (young !== undefined) return young;
    const change = this.#old.get(seq) ?? read();
    this.#young.set(seq, change);
    this.#youngBytes += OVERHEAD_BYTES + change.key.length + (change.entry?.value.length ?? 0);
    if (this.#youngBytes >= this.#generationBytesMax) {
      this.#old = this.#young;
      this.#young = new Map();
      this.#youngBytes = 0;
    }
    return change;
  }
}
