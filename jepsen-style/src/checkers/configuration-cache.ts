/** Initial sizes of the record array and the hash table. They are small because most partitions are small. */
const ARENA_WORDS_MIN = 256;
const TABLE_SLOTS_MIN = 64;

/** Size of a record's header in words: the hash, the state, and the start and length of the window. */
const HEADER_WORDS = 4;

/** A set of linearized operations with the state they led to. */
export interface Configuration {
  /** The model state after the linearized operations. */
  readonly state: number;
  /** A hash of the `definite` and `indeterminate` bit sets, which the caller updates incrementally. */
  readonly hash: number;
  /**
   * Bit set of the linearized operations with a known outcome. All bits before `firstWord` are set, and all
   * from `endWord` on are clear.
   */
  readonly definite: Uint32Array;
  /** The half-open range of words in `definite` that can have both set and clear bits. */
  readonly firstWord: number;
  readonly endWord: number;
  /** Bit set of the linearized operations with an unknown outcome. */
  readonly indeterminate: Uint32Array;
}

/**
 * The set of configurations that a search has visited. Configurations are compared in full, because a hash
 * collision could make a legal history appear illegal. They are stored contiguously in one array, indexed by
 * an open-addressing hash table.
 */
export class ConfigurationCache {
  #arena = new Uint32Array(ARENA_WORDS_MIN);
  #used = 1;
  #table = new Uint32Array(TABLE_SLOTS_MIN);
  #count = 0;

  /** How much memory the records and the table take, in 32-bit words. */
  get words(): number {
    return this.#used + this.#table.length;
  }

  /** Adds a configuration. Returns false if it was already present. */
  add(configuration: Configuration): boolean {
    const hash = mix(configuration.hash, configuration.state);
    const mask = this.#table.length - 1;
    let slot = hash & mask;
    for (let at = this.#table[slot] ?? 0; at !== 0; at = this.#table[slot] ?? 0) {
      if (this.#arena[at] === hash && this.#equals(at, configuration)) return false;
      slot = (slot + 1) & mask;
    }
    this.#table[slot] = this.#write(hash, configuration);
    this.#count += 1;
    // Keep the table at most half full, so that probe sequences stay short.
    if (this.#count * 2 > this.#table.length) this.#grow();
    return true;
  }

  #equals(at: number, c: Configuration): boolean {
    const arena = this.#arena;
    const size = c.endWord - c.firstWord;
    if (arena[at + 1] !== c.state >>> 0 || arena[at + 2] !== c.firstWord || arena[at + 3] !== size)
      return false;
    let from = at + HEADER_WORDS;
    for (let word = c.firstWord; word < c.endWord; word++) {
      if (arena[from++] !== c.definite[word]) return false;
    }
    for (let word = 0; word < c.indeterminate.length; word++) {
      if (arena[from++] !== c.indeterminate[word]) return false;
    }
    return true;
  }

  #write(hash: number, c: Configuration): number {
    const size = HEADER_WORDS + c.endWord - c.firstWord + c.indeterminate.length;
    if (this.#used + size > this.#arena.length) {
      const larger = new Uint32Array(Math.max(this.#arena.length * 2, this.#used + size));
      larger.set(this.#arena);
      this.#arena = larger;
    }
    const arena = this.#arena;
    const at = this.#used;
    arena[at] = hash;
    arena[at + 1] = c.state;
    arena[at + 2] = c.firstWord;
    arena[at + 3] = c.endWord - c.firstWord;
    let to = at + HEADER_WORDS;
    for (let word = c.firstWord; word < c.endWord; word++) arena[to++] = c.definite[word] ?? 0;
    for (let word = 0; word < c.indeterminate.length; word++) arena[to++] = c.indeterminate[word] ?? 0;
    this.#used = to;
    return at;
  }

  #grow(): void {
    const old = this.#table;
    const table = new Uint32Array(old.length * 2);
    const mask = table.length - 1;
    for (const at of old) {
      if (at === 0) continue;
      let slot = (this.#arena[at] ?? 0) & mask;
      while (table[slot] !== 0) slot = (slot + 1) & mask;
      table[slot] = at;
    }
    this.#table = table;
  }
}

function mix(hash: number, state: number): number {
  let h = hash ^ Math.imul(state + 1, 0x9e3779b1);
  h = Math.imul(h ^ (h >>> 16), 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
  return (h ^ (h >>> 16)) >>> 0;
}

/** Hashes one operation. The hash of a set is the XOR of the hashes of its operations. */
export function operationHash(op: number): number {
  return mix(0x51ed270b, op);
}
