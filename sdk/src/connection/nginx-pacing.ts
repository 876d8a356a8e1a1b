import { bounds } from "../bounds.js";
import type { EndpointPool } from "../endpoints/endpoint-pool.js";
import { elapsedMs } from "../process/elapsed.js";
import type { Connection } from "./connection.js";
import type { DialBudget } from "./dial-budget.js";
import { isOnlyRenewal, type Traffic } from "./traffic.js";

/** What the pacing reads of a client's connections. */
interface NginxPacingOptions {
  readonly pool: EndpointPool;
  readonly budget: DialBudget;
  /** Oldest first, with the pending dials. */
  readonly open: ReadonlySet<Connection>;
  /** Whether the endpoint's latest completed dial has failed. */
  readonly hasDialFailed: (endpoint: string) => boolean;
}

/** What the pacing reads of a search. See `Tried`. */
interface Search {
  readonly leaving?: Connection | undefined;
  readonly waitMaxMs?: number | undefined;
}

/**
 * Decides which streams a client behind nginx does without.
 *
 * nginx makes a handshake with a node for each stream. It starts that at once, whereas it accepts connections
 * only when it has time for them. A *hedge* is an attempt beside a stream or request that may still succeed.
 * A fleet's hedges on kept connections would overload nginx, so those connections are *withheld* from them,
 * and the hedges wait in the accept queue instead.
 *
 * Invariant: what one failover leaves behind does not let the next one bypass that queue.
 */
export class NginxPacing {
  readonly #options: NginxPacingOptions;

  constructor(options: NginxPacingOptions) {
    this.#options = options;
  }

  /** Whether the next connection to the endpoint is expected to lead to nginx. */
  isAt(endpoint: string): boolean {
    return this.#newestAt(endpoint)?.isThroughNginx === true;
  }

  /** Whether hedges must leave the connection alone. They return to it in a long outage, or if dials fail. */
  withholds(connection: Connection): boolean {
    const { isThroughNginx, isEstablished, endpoint } = connection;
    if (!isThroughNginx || !isEstablished || isJustAccepted(connection)) return false;
    const { budget, hasDialFailed } = this.#options;
    const canDial = budget.hasSurplus && !hasDialFailed(endpoint);
    return canDial || this.isQueued(endpoint);
  }

  /** Whether the endpoint's newest connection is being dialled. A full accept queue delays even TCP. */
  isQueued(endpoint: string): boolean {
    return this.#newestAt(endpoint)?.isEstablished === false;
  }

  /**
   * Returns how long a search waits in the accept queue before it takes a withheld connection. It does so
   * only to prevent an expiry, since a fleet that bypasses the queue keeps nginx too busy to shorten it.
   */
  queueWaitMaxMs({ kind }: Traffic, { leaving, waitMaxMs }: Search): number {
    const mayExpire = kind === "renewals" || (kind === "session" && leaving === undefined);
    if (!mayExpire) return Number.POSITIVE_INFINITY;
    const { redialMs, ttlMs } = this.#options.pool.pacing;
    // A hedge starts after half of the TTL, and may use half of the rest. Its delay is a sixth of the TTL.
    const ofLeaseMs = 1.5 * (waitMaxMs ?? bounds.keepAliveHedgeDelayMaxMs);
    return Math.max(redialMs, Math.min(ttlMs / 4, ofLeaseMs));
  }

  /**
   * Whether a search dials again instead of checking a slow connection. A ping costs nginx as much as the
   * next hedge, and would not wait in the accept queue.
   */
  replacesChecksOf({ isThroughNginx, endpoint }: Connection, traffic: Traffic): boolean {
    // A lease that only calls renew may expire before the next dial is due.
    return isThroughNginx && !isOnlyRenewal(traffic) && !this.#options.hasDialFailed(endpoint);
  }

  /** A pending dial suggests that nginx is busy, so the endpoint's slow attempts get no pings meanwhile. */
  skipsChecksOf(connection: Connection, traffic: Traffic): boolean {
    return (
      this.replacesChecksOf(connection, traffic) || (this.#isActive && this.isQueued(connection.endpoint))
    );
  }

  /** The ping of a hedge's health check would cost as much as the next hedge. */
  skipsHealthCheckOf(traffic: Traffic | undefined): boolean {
    return traffic?.isHedge === true && this.#isActive;
  }

  /** A survey takes more handshakes than a failover, and after one failure another node may soon restart. */
  get postponesSurveys(): boolean {
    const { failedAtMs, pacing } = this.#options.pool;
    return elapsedMs(failedAtMs) < bounds.moveRetryMs + pacing.surveyMs && this.#isActive;
  }

  /** If the watches shared the session's connection, moving apart afterwards would cost two more streams. */
  get keepsWatchesApart(): boolean {
    return this.#isActive;
  }

  #newestAt(endpoint: string): Connection | undefined {
    return [...this.#options.open].findLast((each) => each.endpoint === endpoint);
  }

  /** Whether the client has a connection through nginx, and can expect to get another. */
  get #isActive(): boolean {
    const { open, hasDialFailed } = this.#options;
    for (const each of open) if (each.isThroughNginx && !hasDialFailed(each.endpoint)) return true;
    return false;
  }
}

/**
 * Whether the accept queue has just admitted the connection, which has not been used since. An older one says
 * nothing about nginx's present load, and every client of a fleet has some after a failover.
 */
function isJustAccepted({ hasHeaders, respondedAtMs = 0 }: Connection): boolean {
  return !hasHeaders && elapsedMs(respondedAtMs) < bounds.redialMs;
}
