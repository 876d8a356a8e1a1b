import type { QuorateError } from "../errors/quorate-error.js";
import { type BackoffOptions, backoffMs } from "../process/backoff.js";
import type { EndpointPool } from "./endpoint-pool.js";
import { Rejections } from "./rejections.js";

/** The order in which a round tries the endpoints. */
export interface Order {
  /** The endpoint to try first, unless its circuit breaker is open. */
  readonly preferred?: string | undefined;
  /** Selects the endpoints to try last. */
  readonly isAvoided?: (endpoint: string) => boolean;
  /** Whether to also try endpoints with an open circuit breaker, after the others. For urgent requests. */
  readonly every?: boolean;
}

/** The callbacks that drive a search. */
export interface SearchCallbacks<Found> {
  /** Called before and after each round. Returning a value or throwing ends the search. */
  readonly ended: () => Found | undefined;
  readonly order: () => Order;
  /**
   * Tries the endpoints, best first. Without a result another round follows; an exception ends the search.
   */
  readonly tryRound: (endpoints: readonly string[]) => Promise<Found | undefined>;
  /** Waits before the next round, for at least `ms` unless the caller's deadline is nearer. */
  readonly pause: (ms: number) => Promise<void>;
}

/**
 * Finds a working node for calls, watches and keepalives.
 *
 * Invariant: each round tries every endpoint whose circuit breaker allows it once, best first. A failed round
 * is followed by a growing backoff, which counts from the start of the round, and also lasts until some
 * breaker allows an attempt unless the search is urgent. So a recovered node is found within the maximum
 * backoff or one round, and clients do not flood a cluster that is down.
 *
 * Some rejections are permanent: the node has another history ID, or belongs to a cluster that does not know
 * the caller. The endpoint may be misconfigured, so it is tried last and the search continues. Once all known
 * endpoints reject in this way, no node can serve the request.
 */
export class NodeSearch {
  readonly #pool: EndpointPool;
  readonly #backoff: BackoffOptions;
  readonly #only: string | undefined;
  readonly #rejections: Rejections;
  #round = 0;

  /** `only` restricts the search to one endpoint. By default it uses the whole pool. */
  constructor(pool: EndpointPool, backoff: BackoffOptions, only?: string) {
    this.#pool = pool;
    this.#backoff = backoff;
    this.#only = only;
    this.#rejections = new Rejections(
      only === undefined ? pool : { endpoints: [only], given: [only], history: pool.history },
    );
  }

  /** Tries the endpoints in rounds until one returns a result or the caller ends the search. */
  async find<Found>(callbacks: SearchCallbacks<Found>): Promise<Found> {
    for (;;) {
      const ended = callbacks.ended();
      if (ended !== undefined) return ended;
      const order = callbacks.order();
      const startedAtMs = performance.now();
      const found = (await callbacks.tryRound(this.#candidates(order))) ?? callbacks.ended();
      if (found !== undefined) return found;
      await callbacks.pause(this.nextBackoffMs(order.every, performance.now() - startedAtMs));
    }
  }

  #candidates({ preferred, isAvoided, every }: Order): readonly string[] {
    if (this.#only !== undefined) return [this.#only];
    const nowMs = performance.now();
    const endpoints = every
      ? this.#pool.everyCandidate(nowMs, preferred, isAvoided)
      : this.#pool.candidates(nowMs, preferred, isAvoided);
    return this.#rejections.sorted(endpoints);
  }

  /**
   * Records a failed round, or a node that connected but did not serve. Returns the backoff in milliseconds.
   * An urgent search does not wait for open circuit breakers.
   */
  nextBackoffMs(isUrgent = false, spentMs = 0): number {
    const pauseMs = Math.max(0, backoffMs(this.#round, this.#backoff, Math.random) - spentMs);
    this.#round += 1;
    if (isUrgent || this.#only !== undefined) return pauseMs;
    return Math.max(pauseMs, this.#pool.waitMs(performance.now()));
  }

  /** Records a rejection that may come from another cluster. Returns whether it is final. */
  isRefusedEverywhere(endpoint: string, error: QuorateError): boolean {
    this.#rejections.add(endpoint, error);
    return this.#rejections.isFinal(error);
  }

  /** Records a success, which resets the search. */
  served(): void {
    this.#rejections.clear();
    this.#round = 0;
  }
}
