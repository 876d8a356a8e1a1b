import type { Steps } from "../../state-machine/index.ts";
import { during } from "../turn-shares.ts";

/** Maximum number of watches visited per event-loop iteration (a few milliseconds). */
export const SWEPT_WATCHES_MAX = 1_024;

/**
 * Visits many watches, such as those of a closed stream, without blocking the event loop. All sweeps of a
 * node share one budget, because any number of streams can close at once.
 */
export class Sweeps {
  readonly #pending = new Set<Steps<void>>();
  #budget = SWEPT_WATCHES_MAX;
  #isScheduled = false;

  /** Calls `visit` for each item, and then `done`. Runs synchronously as far as the budget allows. */
  run<Item>(items: Iterable<Item>, visit: (item: Item) => void, done?: () => void): void {
    const sweep = this.#sweep(items, visit, done);
    if (!sweep.next().done) this.#pending.add(sweep);
  }

  *#sweep<Item>(items: Iterable<Item>, visit: (item: Item) => void, done?: () => void): Steps<void> {
    for (const item of items) {
      if (this.#budget === 0) yield;
      this.#budget -= 1;
      this.#schedule();
      visit(item);
    }
    done?.();
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(() => during("watches", () => this.#resume()));
  }

  #resume(): void {
    this.#isScheduled = false;
    this.#budget = SWEPT_WATCHES_MAX;
    for (const sweep of this.#pending) {
      if (this.#budget === 0) return;
      if (sweep.next().done) this.#pending.delete(sweep);
    }
  }
}
