/** The number of keys whose sorting costs one unit, and the batch size in which sorted keys are charged. */
const KEYS_PER_UNIT = 32;
const KEYS_PER_CHARGE = 1_024;

/**
 * Splits long operations into steps, so that other work can run in between. One unit is the cost of handling
 * one change, lease or key: a few microseconds.
 */
export class StepBudget {
  #size: number;
  #left: number;
  /** Number of keys not yet charged to the budget. */
  #keys = 0;

  /** `size` is the number of units in a step. */
  constructor(size: number) {
    this.#size = size;
    this.#left = size;
  }

  /** Starts a new step, and sets the step size to `size` units. */
  restart(size: number): void {
    this.#size = size;
    this.#left = size;
    this.#keys = 0;
  }

  /** Charges `units` of upcoming work. Returns true if the caller should yield before doing it. */
  yieldsBefore(units: number): boolean {
    const ended = this.#left <= 0;
    this.#left = (ended ? this.#size : this.#left) - units;
    return ended;
  }

  /** Counts work that cannot yield: the step ends at the next opportunity. */
  spend(units: number): void {
    this.#left -= units;
  }

  /**
   * Like `yieldsBefore`, but for sorting `count` keys. A key costs a fraction of a unit, so keys are charged
   * in batches of about a thousand.
   */
  endsBeforeKeys(count: number): boolean {
    this.#keys += count;
    if (this.#keys < KEYS_PER_CHARGE) return false;
    const units = this.#keys / KEYS_PER_UNIT;
    this.#keys = 0;
    return this.yieldsBefore(units);
  }
}
