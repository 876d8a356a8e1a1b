import { bounds } from "../bounds.js";
import { Overloaded } from "../errors/quorate-error.js";
import { immediately } from "../process/immediate.js";

/** One call that waits. */
interface Waiter {
  readonly resolve: () => void;
  readonly reject: (reason: unknown) => void;
}

/**
 * Calls that wait for the same event, each for as long as it likes. One that has given up leaves nothing
 * behind, however long the event takes; and there are never more than may be pending at once.
 */
export class WaitingCalls {
  readonly #event: () => Promise<void>;
  readonly #waiters = new Set<Waiter>();
  #isWatching = false;

  /**
   * `event` settles when the calls can go on, or cannot for good. It is called again for those that come
   * later.
   */
  constructor(event: () => Promise<void>) {
    this.#event = event;
  }

  /** How many wait. */
  get size(): number {
    return this.#waiters.size;
  }

  /**
   * `patience` waits for the event that it is given, or gives up. Rejects with Overloaded if too many wait
   * already.
   */
  async wait(patience: (event: Promise<void>) => Promise<void>): Promise<void> {
    if (this.#waiters.size >= bounds.pendingOperationsMax) {
      // In a later turn: a caller that retries in a tight loop would otherwise block everything else.
      await new Promise<void>((resolve) => immediately(resolve));
      throw new Overloaded(`${this.#waiters.size} calls are already waiting for a session`);
    }
    let waiter: Waiter | undefined;
    const event = new Promise<void>((resolve, reject) => {
      waiter = { resolve, reject };
      this.#waiters.add(waiter);
    });
    this.#watch();
    try {
      await patience(event);
    } finally {
      if (waiter !== undefined) this.#waiters.delete(waiter);
    }
  }

  #watch(): void {
    if (this.#isWatching) return;
    this.#isWatching = true;
    const tell = (how: (waiter: Waiter) => void): void => {
      this.#isWatching = false;
      const waiters = [...this.#waiters];
      this.#waiters.clear();
      waiters.forEach(how);
    };
    this.#event().then(
      () => tell(({ resolve }) => resolve()),
      (reason: unknown) => tell(({ reject }) => reject(reason)),
    );
  }
}
