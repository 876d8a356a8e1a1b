import type { SimulatedCluster } from "../cluster/cluster.ts";

/** Interval at which an unsuccessful leadership transfer is retried. */
const RETRY_MS = 1_000;

/** The current leadership. */
interface Leadership {
  readonly term: number;
  /** Simulation time at which the leader should transfer leadership. */
  untilMs: number;
}

/**
 * Changes the leader every few seconds in an otherwise healthy cluster. This exposes leader state that should
 * reach the successor through the log, but does not.
 */
export class LeadershipRotation {
  readonly #cluster: Pick<SimulatedCluster, "leader">;
  readonly #leadershipMs: number;
  readonly #handOver: () => boolean;
  #leadership: Leadership | undefined;
  #changes = 0;

  /**
   * `handOver` requests a leadership transfer to any other voter, and returns whether the request was
   * started.
   */
  constructor(cluster: Pick<SimulatedCluster, "leader">, leadershipMs: number, handOver: () => boolean) {
    this.#cluster = cluster;
    this.#leadershipMs = leadershipMs;
    this.#handOver = handOver;
  }

  /** Number of leader changes. */
  get changes(): number {
    return this.#changes;
  }

  /** Requests a leadership transfer when one is due. Must be called periodically. */
  poll(nowMs: number): void {
    const term = this.#cluster.leader?.view?.term;
    if (term === undefined) return;
    if (this.#leadership?.term !== term) {
      if (this.#leadership !== undefined) this.#changes += 1;
      this.#leadership = { term, untilMs: nowMs + this.#leadershipMs };
    } else if (nowMs >= this.#leadership.untilMs && this.#handOver()) {
      this.#leadership.untilMs = nowMs + RETRY_MS;
    }
  }
}
