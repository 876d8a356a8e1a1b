/** The hashes of this node's latest states, by applied index: a ring buffer, so that adding one is cheap. */
export class StateHashes {
  readonly #kept: number;
  readonly #indexes: number[] = [];
  readonly #hashes: string[] = [];
  #newest = 0;

  /** `kept` is the number of hashes to retain. */
  constructor(kept: number) {
    this.#kept = kept;
  }

  /** The index noted last, 0 for none. */
  get newestIndex(): number {
    return this.#newest;
  }

  record(index: number, hash: string): void {
    const slot = index % this.#kept;
    this.#indexes[slot] = index;
    this.#hashes[slot] = hash;
    this.#newest = index;
  }

  /**
   * Returns the hash at an index, or undefined if the node skipped that index or its hash has been evicted.
   */
  at(index: number): string | undefined {
    const slot = index % this.#kept;
    return this.#indexes[slot] === index ? this.#hashes[slot] : undefined;
  }
}
