import type { ErrorBoundary } from "../errors/error-boundary.ts";
import { HistoryChanged } from "../errors/quorate-error.ts";

/**
 * Observes the errors of the calls and watches that are bound to the client's own history. If one of them
 * fails with HistoryChanged, the application needs something that does not move to a rebuilt cluster, so it
 * must not be registered there as a working instance.
 *
 * `CallRoutes` and `ClientWatches` pass their errors through this boundary, so a call that uses them need not
 * know of it. `call-boundary.slow.test.ts` fails for a call of the client that bypasses it.
 */
export class CallBoundary implements ErrorBoundary {
  #failure: HistoryChanged | undefined;
  #listener: ((error: HistoryChanged) => void) | undefined;

  /** The latest HistoryChanged that has crossed the boundary. */
  get failure(): HistoryChanged | undefined {
    return this.#failure;
  }

  /** Sets the function that is called with each new `failure`, before the application sees it. */
  onFailure(listener: (error: HistoryChanged) => void): void {
    this.#listener = listener;
  }

  /** Returns the result of `call`, and observes its error. */
  pass<Result>(call: Promise<Result>): Promise<Result> {
    return call.catch(this.rethrow);
  }

  readonly rethrow = (error: unknown): never => {
    this.observe(error);
    throw error;
  };

  observe(error: unknown): void {
    if (!(error instanceof HistoryChanged)) return;
    this.#failure = error;
    this.#listener?.(error);
  }
}
