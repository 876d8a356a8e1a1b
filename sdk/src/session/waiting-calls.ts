import { bounds } from "../bounds.ts";
import { Overloaded } from "../errors/quorate-error.ts";
import { immediately } from "../process/immediate.ts";

/** The promise callbacks of a waiting call. */
interface Waiter {
  readonly resolve: () => void;
  readonly reject: (reason: unknown) => void;
}

/**
 * Calls that wait for the same event, each with its own timeout. A cancelled call leaks nothing, however long
 * the event takes. Their number is capped at the limit on pending operations.
 */
export class WaitingCalls {
  readonly #event: () => Promise<void>;
  readonly #waiters = new Set<Waiter>();
  #isWatching = false;

  /**
   * `event` resolves when the calls can proceed, and rejects if they never can. It is called again for later
   * waiters.
   */
  constructor(event: () => Promise<void>) {
    this.#event = event;
  }

  /** The number of waiting calls. */
  get size(): number {
    return this.#waiters.size;
  }

  /**
   * Waits for the event. `withTimeout` receives the event's promise and applies the caller's timeout to it.
   * Rejects with Overloaded if too many calls are waiting.
   */
  async wait(withTimeout: (event: Promise<void>) => Promise<void>): Promise<void> {
    if (this.#waiters.size >= bounds.pendingOperationsMax) {
      // Reject in a later event-loop iteration, so that a caller that retries in a tight loop cannot block
      // everything else.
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
      await withTimeout(event);
    } finally {
      if (waiter !== undefined) this.#waiters.delete(waiter);
    }
  }

  #watch(): void {
    if (this.#isWatching) return;
    this.#isWatching = true;
    const settleAll = (how: (waiter: Waiter) => void): void => {
      this.#isWatching = false;
      const waiters = [...this.#waiters];
      this.#waiters.clear();
      waiters.forEach(how);
    };
    this.#event().then(
      () => settleAll(({ resolve }) => resolve()),
      (reason: unknown) => settleAll(({ reject }) => reject(reason)),
    );
  }
}
