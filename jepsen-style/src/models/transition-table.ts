/** The initial number of slots. It is small because most partitions are small. */
const SLOTS_MIN = 64;

/** A slot holds the state plus one, or 0 if it is free; the operation; and the next state. */
const SLOT_WORDS = 3;

/** The transitions computed so far, in an open-addressing hash table. */
export class TransitionTable {
  #words = new Int32Array(SLOTS_MIN * SLOT_WORDS);
  #mask = SLOTS_MIN - 1;
  #count = 0;

  /** The memory in use, in 32-bit words. */
  get words(): number {
    return this.#words.length;
  }

  /** Returns the state after `op`, or undefined if it has not been added. */
  get(state: number, op: number): number | undefined {
    const at = this.#find(state, op);
    return this.#words[at] === 0 ? undefined : this.#words[at + 2];
  }

  add(state: number, op: number, next: number): void {
    this.#write(state, op, next);
    this.#count += 1;
    // Keep the table at most half full, so that probe sequences stay short.
    if (this.#count * 2 > this.#mask) this.#grow();
  }

  /** Yields the state and the operation of each transition. */
  *keys(): Generator<readonly [state: number, op: number]> {
    const words = this.#words;
    for (let at = 0; at < words.length; at += SLOT_WORDS) {
      if (words[at] !== 0) yield [(words[at] ?? 0) - 1, words[at + 1] ?? 0];
    }
  }

  #find(state: number, op: number): number {
    const words = this.#words;
    const hash = Math.imul(Math.imul(state, 0x9e3779b1) ^ op, 0x85ebca6b);
    for (let slot = hash ^ (hash >>> 15); ; slot++) {
      const at = (slot & this.#mask) * SLOT_WORDS;
      if (words[at] === 0 || (words[at] === state + 1 && words[at + 1] === op)) return at;
    }
  }

  #write(state: number, op: number, next: number): void {
    const at = this.#find(state, op);
    this.#words[at] = state + 1;
    this.#words[at + 1] = op;
    this.#words[at + 2] = next;
  }

  #grow(): void {
    const old = this.#words;
    this.#words = new Int32Array(old.length * 2);
    this.#mask = this.#mask * 2 + 1;
    for (let at = 0; at < old.length; at += SLOT_WORDS) {
      if (old[at] !== 0) this.#write((old[at] ?? 0) - 1, old[at + 1] ?? 0, old[at + 2] ?? 0);
    }
  }
}
