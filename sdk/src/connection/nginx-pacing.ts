import { bounds } from "../bounds.js";
import type { EndpointPool } from "../endpoints/endpoint-pool.js";
import { elapsedMs } from "../process/elapsed.js";
import type { Connection } from "./connection.js";
import type { DialBudget } from "./dial-budget.js";
import type { Traffic } from "./traffic.js";

/** What the pacing reads of a client's connections. */
interface NginxPacingOptions {
  readonly pool: EndpointPool;
  readonly budget: DialBudget;
  /** Oldest first, with the pending dials. */
  readonly open: ReadonlySet<Connection>;
  /** Whether the endpoint's latest completed dial has failed. */
  readonly hasDialFailed: (endpoint: string) => boolean;
}

/**
 * Decides which streams a client behind nginx does without.
 *
 * nginx makes a handshake with a node for each stream. It starts that at once, whereas it accepts connections
 * only when it has time for them. A *hedge* is an attempt beside a stream or request that may still succeed.
 * A fleet's hedges on kept connections would overload nginx, so those connections are *withheld* from them,
 * and the hedges wait in the accept queue instead.
 */
export class NginxPacing {
  readonly #options: NginxPacingOptions;

  constructor(options: NginxPacingOptions) {
    this.#options = options;
  }

  /** Whether hedges must leave the connection alone. They return to it in a long outage, or if dials fail. */
  withholds({ isThroughNginx, endpoint }: Connection): boolean {
    if (!isThroughNginx) return false;
    const { budget, hasDialFailed } = this.#options;
    const canDial = budget.hasSurplus && !hasDialFailed(endpoint);
    return canDial || this.isQueued(endpoint);
  }

  /** Whether the endpoint's newest connection is being dialled. A full accept queue delays even TCP. */
  isQueued(endpoint: string): boolean {
    const newest = [...this.#options.open].findLast((each) => each.endpoint === endpoint);
    return newest !== undefined && !newest.isEstablished;
  }

  /** A pending dial suggests that nginx is busy, so the endpoint's slow attempts get no pings meanwhile. */
  skipsChecksAt(endpoint: string): boolean {
    return this.#isActive && this.isQueued(endpoint);
  }

  /** The ping of a hedge's health check would cost as much as the next hedge. */
  skipsHealthCheckOf(traffic: Traffic | undefined): boolean {
    return traffic?.isHedge === true && this.#isActive;
  }

  /** A survey takes more handshakes than a failover, and after one failure another node may soon restart. */
  get postponesSurveys(): boolean {
    const { failedAtMs, pacing } = this.#options.pool;
    return this.#isActive && elapsedMs(failedAtMs) < bounds.moveRetryMs + pacing.surveyMs;
  }

  /** If the watches shared the session's connection, moving apart afterwards would cost two more streams. */
  get keepsWatchesApart(): boolean {
    return this.#isActive;
  }

  /** Whether the client has a connection through nginx, and can expect to get another. */
  get #isActive(): boolean {
    const { open, hasDialFailed } = this.#options;
    for (const each of open) if (each.isThroughNginx && !hasDialFailed(each.endpoint)) return true;
    return false;
  }
}
