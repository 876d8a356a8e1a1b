/** A resource that a node can run out of. */
interface Supply {
  /** Whether the resource is running low. */
  readonly isLow: boolean;
}

/** Whether a node has enough free disk space and memory. */
export class Capacity implements Supply {
  readonly #supplies: readonly Supply[];

  constructor(supplies: readonly Supply[]) {
    this.#supplies = supplies;
  }

  get isLow(): boolean {
    return this.#supplies.some(({ isLow }) => isLow);
  }
}
