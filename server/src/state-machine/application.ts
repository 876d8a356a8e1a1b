import { finish, type Steps } from "./steps.ts";

/** The incremental application of one log entry. */
export class Application<Applied> {
  readonly #steps: Steps<Applied>;
  #applied: Applied | undefined;

  constructor(steps: Steps<Applied>) {
    this.#steps = steps;
  }

  /** Takes the next step. Returns the effects of the entry once it is applied. */
  step(): Applied | undefined {
    if (this.#applied === undefined) {
      const step = this.#steps.next();
      if (step.done) this.#applied = step.value;
    }
    return this.#applied;
  }

  /** Runs all remaining steps at once, for a reader that cannot wait until the entry is applied. */
  finish(): Applied {
    this.#applied ??= finish(this.#steps);
    return this.#applied;
  }
}
