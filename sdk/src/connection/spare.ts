import { bounds } from "../bounds.js";
import type { EndpointPool } from "../endpoints/endpoint-pool.js";
import { elapsedMs } from "../process/elapsed.js";
import type { Connection } from "./connection.js";

/**
 * Decides when a client is quiet, and then which connections it keeps: those in use, and enough others to
 * reach two nodes. It acts only on responses, so it has no timer, and a short script opens no spare.
 */
export class Spare {
  /** False from a failure until the client has been served for a while. */
  isQuiet = true;
  readonly #pool: EndpointPool;
  readonly #quietMs = bounds.quietMs * (1 + Math.random() / 2);
  /** The start of the current period; undefined until its first response. */
  #sinceMs: number | undefined;
  #dialledAtMs = Number.NEGATIVE_INFINITY;
  /** Doubles with each dial, because the other nodes may be unreachable, or a proxy may close idle spares. */
  #pauseMs = 0;
  /** Whether the next dial has already been postponed because of a slow response. */
  #hasPostponed = false;

  constructor(pool: EndpointPool) {
    this.#pool = pool;
  }

  disturbed(): void {
    this.isQuiet = false;
    this.#sinceMs = undefined;
    this.#pauseMs = 0;
  }

  /** Called for each response. Returns whether it ends a quiet period, which includes the client's turn. */
  endsQuietPeriod(nowMs: number): boolean {
    this.#sinceMs = Math.min(nowMs, this.#sinceMs ?? nowMs);
    if (nowMs - this.#sinceMs < this.#quietMs + this.#pool.pacing.surveyMs) return false;
    this.#sinceMs = nowMs;
    this.isQuiet = true;
    return true;
  }

  /** Closes the unused connections that are doubted, or that have not been needed for a while. */
  closeSurplus(open: ReadonlySet<Connection>): void {
    const { proximity } = this.#pool;
    const distanceOf = ({ endpoint }: Connection): number => proximity.roundTripMs(endpoint) ?? 0;
    const unused = [...open].filter((each) => each.isEstablished && !each.isUsed);
    for (const connection of unused.sort((a, b) => distanceOf(b) - distanceOf(a))) {
      const others = [...open].filter((each) => each !== connection);
      const isOld = elapsedMs(connection.releasedAtMs) >= bounds.moveRetryMs;
      const isSurplus = isOld && this.#nodesReached(others) >= this.#nodesReached([...open]);
      if (connection.isDoubted || isSurplus) connection.retire();
    }
  }

  /**
   * Returns the endpoint to dial, if the client needs a spare now.
   *
   * If the response that ends the period `isSlow`, the sessions of a failed node may be reconnecting, and the
   * handshake would delay theirs. The dial then waits for the next period, but only once: a client with a
   * distant leader or a slow link has no other responses.
   */
  claimDial(open: readonly Connection[], isSlow: boolean): string | undefined {
    const pool = this.#pool;
    const sinceDialMs = elapsedMs(this.#dialledAtMs);
    const hasNoOtherNode = pool.members.length === 1;
    const hasSpare = this.#nodesReached(open) === 2;
    if (hasSpare) this.#hasPostponed = false;
    if (hasNoOtherNode || hasSpare || sinceDialMs < this.#pauseMs) return undefined;
    const chosen = this.#endpointOfSpare(open);
    if (chosen === undefined) return undefined;
    this.#hasPostponed = isSlow && !this.#hasPostponed;
    if (this.#hasPostponed) return undefined;
    const hasLasted = sinceDialMs > 2 * bounds.sparePauseMaxMs;
    const doubledMs = hasLasted ? 0 : Math.min(2 * this.#pauseMs, bounds.sparePauseMaxMs);
    this.#pauseMs = Math.max(bounds.quietMs, doubledMs);
    this.#dialledAtMs = performance.now();
    return chosen;
  }

  /** Returns the best endpoint that has no connection, or that is a balancer without a pending dial. */
  #endpointOfSpare(open: readonly Connection[]): string | undefined {
    const pool = this.#pool;
    const connectionsTo = (endpoint: string): Connection[] =>
      open.filter((each) => each.endpoint === endpoint);
    const candidates = pool.candidates(performance.now(), { costOf: (each) => connectionsTo(each).length });
    return candidates.find((endpoint) => {
      const existing = connectionsTo(endpoint);
      if (existing.length === 0) return true;
      return pool.mayBeBalancer(endpoint) && existing.every((each) => each.isEstablished);
    });
  }

  /** Returns how many nodes the working connections may reach, up to two. */
  #nodesReached(connections: readonly Connection[]): number {
    const pool = this.#pool;
    const nowMs = performance.now();
    const nodes = new Set<string>();
    // Each connection through a balancer may reach a different node.
    let throughBalancers = 0;
    for (const connection of connections) {
      if (!connection.isEstablished || connection.isDoubted) continue;
      const { endpoint } = connection;
      if (pool.mayBeBalancer(endpoint)) throughBalancers += 1;
      else if (connection.isUsed || !pool.hasFailed(endpoint, nowMs)) nodes.add(endpoint);
    }
    return Math.min(2, nodes.size + throughBalancers);
  }
}
