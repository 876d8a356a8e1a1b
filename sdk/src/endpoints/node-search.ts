import type { QuorateError } from "../errors/quorate-error.js";
import { type BackoffOptions, backoffMs } from "../process/backoff.js";
import type { EndpointPool } from "./endpoint-pool.js";
import { Rejections } from "./rejections.js";

/** Whom to ask first and last in a round. */
export interface Order {
  /** Asked first, if it is not left alone for a while. */
  readonly preferred?: string | undefined;
  /** Those asked last. */
  readonly isAvoided?: (endpoint: string) => boolean;
  /** Whether endpoints that failed too often are asked as well, after the others: for what cannot wait. */
  readonly every?: boolean;
}

/** Where a search is when it asks an endpoint. */
export interface Turn {
  /** How many rounds have been in vain. */
  readonly round: number;
  /** How many endpoints this round has left, this one included. */
  readonly left: number;
}

/** What is looked for, and for how long. */
export interface Seeker<Found> {
  /** Called before each round and each endpoint: what it returns, or throws, ends the search. */
  readonly ended: () => Found | undefined;
  readonly order: (round: number) => Order;
  /** Asks one endpoint. Without a result the next one follows; what it throws ends the search. */
  readonly ask: (endpoint: string, turn: Turn) => Promise<Found | undefined>;
  /** Waits before the next round, for at least `ms` unless the seeker cannot. */
  readonly pause: (ms: number) => Promise<void>;
}

/**
 * The search for a node that works: calls, watches and keepalives use it.
 *
 * Invariant: a round asks each endpoint once that is not left alone for its failures, best first, and after
 * each round in vain there is a pause: longer each time, and until some endpoint may be asked again, except
 * for what cannot wait. So a node that comes back is found within the longest pause, and nobody floods a
 * cluster that is down.
 *
 * A node may refuse for what it is and not for how it is now: it has another history, or belongs to others
 * who do not know the caller. It may be a wrong endpoint, so it is asked after all others, and the search
 * goes on; once every endpoint that is known refuses like that, no node is left that could serve.
 */
export class NodeSearch {
  readonly #pool: EndpointPool;
  readonly #backoff: BackoffOptions;
  readonly #only: string | undefined;
  readonly #rejections: Rejections;
  #round = 0;

  /** `only` is the single endpoint to ask; without one, all that the pool has. */
  constructor(pool: EndpointPool, backoff: BackoffOptions, only?: string) {
    this.#pool = pool;
    this.#backoff = backoff;
    this.#only = only;
    this.#rejections = new Rejections(only === undefined ? pool : { endpoints: [only], given: [only] });
  }

  /**
   * Asks one endpoint after another, round after round, until one has what is sought or the seeker ends it.
   */
  async find<Found>(seeker: Seeker<Found>): Promise<Found> {
    for (;;) {
      const ended = seeker.ended();
      if (ended !== undefined) return ended;
      const round = this.#round;
      const order = seeker.order(round);
      const endpoints = this.#candidates(order);
      for (const [index, endpoint] of endpoints.entries()) {
        const found =
          seeker.ended() ?? (await seeker.ask(endpoint, { round, left: endpoints.length - index }));
        if (found !== undefined) return found;
      }
      await seeker.pause(this.nextBackoffMs(order.every));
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
   * Counts a round, or a node that was found and did not serve. Returns how long to pause, in milliseconds;
   * if it is urgent, without waiting for endpoints that are left alone.
   */
  nextBackoffMs(isUrgent = false): number {
    const pauseMs = backoffMs(this.#round, this.#backoff, Math.random);
    this.#round += 1;
    if (isUrgent || this.#only !== undefined) return pauseMs;
    return Math.max(pauseMs, this.#pool.waitMs(performance.now()));
  }

  /** Notes that a node refuses for what it is. Returns whether every endpoint does, with the same code. */
  isRefusedEverywhere(endpoint: string, error: QuorateError): boolean {
    this.#rejections.add(endpoint, error);
    return this.#rejections.isUnanimous(error.code);
  }

  /** The node that was found does serve: the next search begins anew. */
  served(): void {
    this.#rejections.clear();
    this.#round = 0;
  }
}
