/** The number of slots of a new map. Most clients make a few calls at a time. */
const SLOTS_MIN = 8;

/**
 * A map whose keys are added in ascending order. It is a ring with a slot for each number from the lowest key
 * to the highest, so the caller must limit that distance.
 *
 * A `Map` is unsuitable for short-lived values. V8 replaces its table after every few deletes, and does not
 * clear the previous one. Once a table has reached the old generation, all later ones are allocated there,
 * and keep deleted values alive until a full collection.
 */
export class SequenceMap<Value extends object> {
  #slots = new Array<Value | undefined>(SLOTS_MIN);
  /** The lowest key; equal to `#end` if there is none. */
  #start = 0;
  /** One more than the latest key that was added. */
  #end = 0;
  #size = 0;

  get size(): number {
    return this.#size;
  }

  get(sequence: number): Value | undefined {
    if (sequence < this.#start || sequence >= this.#end) return undefined;
    return this.#slots[sequence % this.#slots.length];
  }

  has(sequence: number): boolean {
    return this.get(sequence) !== undefined;
  }

  /** `sequence` must be above all that were added before. */
  add(sequence: number, value: Value): void {
    if (this.#size === 0) this.#start = sequence;
    while (sequence - this.#start >= this.#slots.length) this.#grow();
    this.#slots[sequence % this.#slots.length] = value;
    this.#end = sequence + 1;
    this.#size += 1;
  }

  delete(sequence: number): void {
    if (!this.has(sequence)) return;
    this.#slots[sequence % this.#slots.length] = undefined;
    this.#size -= 1;
    while (this.#start < this.#end && !this.has(this.#start)) this.#start += 1;
  }

  /** Yields the values in the order of their keys. They may be added and deleted meanwhile. */
  *values(): Generator<Value, void, undefined> {
    for (let sequence = this.#start; sequence < this.#end; sequence += 1) {
      const value = this.get(sequence);
      if (value !== undefined) yield value;
    }
  }

  #grow(): void {
    const slots = new Array<Value | undefined>(2 * this.#slots.length);
    for (let sequence = this.#start; sequence < this.#end; sequence += 1) {
      slots[sequence % slots.length] = this.get(sequence);
    }
    this.#slots = slots;
  }
}
