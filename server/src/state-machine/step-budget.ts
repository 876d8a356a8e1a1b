/**
 * Number of keys that can be sorted in the time of one unit, and how many must add up before they are
 * charged.
 */
const KEYS_PER_UNIT = 32;
const KEYS_PER_LOOK = 1_024;

/**
 * Divides long work into steps, so that other work gets its turns in between. The unit is the work for a
 * small record, some microseconds: a change, a lease, a key.
 */
export class StepBudget {
  #size: number;
  #left: number;
  /** Keys not charged yet. */
  #keys = 0;

  /** `size` is the number of units in a step. */
  constructor(size: number) {
    this.#size = size;
    this.#left = size;
  }

  /** Begins a step, of `size` units from now on. */
  restart(size: number): void {
    this.#size = size;
    this.#left = size;
    this.#keys = 0;
  }

  /** Call this before doing `units` of work; true when that work begins a new step. */
  ends(units: number): boolean {
    const ended = this.#left <= 0;
    this.#left = (ended ? this.#size : this.#left) - units;
    return ended;
  }

  /** Counts work that cannot yield: the step ends at the next opportunity. */
  spend(units: number): void {
    this.#left -= units;
  }

  /**
   * Like `ends`, before sorting `count` keys. Each takes a fraction of a unit, so they are charged by the
   * thousand.
   */
  endsBeforeKeys(count: number): boolean {
    this.#keys += count;
    if (this.#keys < KEYS_PER_LOOK) return false;
    const units = this.#keys / KEYS_PER_UNIT;
    this.#keys = 0;
    return this.ends(units);
  }
}
