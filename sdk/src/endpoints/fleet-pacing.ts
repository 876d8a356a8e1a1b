import { bounds } from "../bounds.js";

/** The session counts that a node reports. */
export interface Fleet {
  readonly nodeSessions: number;
  /** The number of sessions in the cluster; 0 if the server is too old to report it. */
  readonly clusterSessions: number;
}

/** Fraction of the TTL within which all sessions of a failed node start to reconnect. */
const RECONNECT_SHARE = 1 / 4;
/**
 * Fraction of the reconnect delay that is random. It spreads out clients that started, and therefore renew,
 * at the same time.
 */
const RANDOM_SHARE = 1 / 3;
/** Minimum delay before a second, concurrent connection attempt, as a fraction of the TTL. */
const HEAD_START_SHARE = 1 / 10;

/**
 * Computes a client's reconnect delays from the number of sessions (the "fleet") and the client's random rank
 * among them.
 *
 * When a node stalls briefly, all its sessions notice at once. If they all connected to another node, the new
 * connections would slow the cluster further, and it would not recover. So the more sessions there are, the
 * longer a client waits, as far as its TTL allows.
 */
export class FleetPacing {
  #place = 0;
  #ttlMs = 0;
  #nodeSessions = 0;
  #sessions = 0;

  /**
   * Called when the session connects to a node. `place` is its random rank among that node's sessions, from 0
   * to 1.
   */
  joined(fleet: Fleet, ttlMs: number, place: number): void {
    this.#ttlMs = ttlMs;
    this.#place = place;
    this.resized(fleet);
  }

  resized({ nodeSessions, clusterSessions }: Fleet): void {
    this.#nodeSessions = nodeSessions;
    this.#sessions = Math.max(nodeSessions, clusterSessions);
  }

  /** The session's TTL; 0 without a session. */
  get ttlMs(): number {
    return this.#ttlMs;
  }

  /**
   * Whether the session should move to the leader. With many sessions it does not, so that a leader failure
   * does not disconnect them all.
   */
  get prefersLeader(): boolean {
    return this.#sessions <= bounds.largeFleetSessions;
  }

  /**
   * Returns `small` for up to half of `largeFleetSessions` sessions and `large` from `largeFleetSessions` on,
   * and interpolates linearly in between.
   */
  scaled(small: number, large: number): number {
    const weight = Math.max(
      0,
      Math.min(1, (2 * this.#sessions) / Math.max(1, bounds.largeFleetSessions) - 1),
    );
    return (1 - weight) * small + weight * large;
  }

  /** Extra milliseconds before the session suspects that its node hangs or is partitioned. */
  get suspicionMs(): number {
    return (this.#place * this.#nodeSessions * 1_000) / bounds.suspectingPerSecond;
  }

  /**
   * Returns the reconnect delay in milliseconds for a session with `validMs` of its TTL remaining. Sessions
   * closer to expiry reconnect sooner.
   */
  reconnectMs(validMs: number): number {
    // 1 just after a keepalive, and 0 when the next one is due.
    const freshness = Math.max(0, (3 * validMs) / this.#ttlMs - 2);
    const delayMs = (RANDOM_SHARE * this.#place + (1 - RANDOM_SHARE) * freshness) * this.#reconnectWindowMs;
    return delayMs > bounds.tickMs ? delayMs : 0;
  }

  /**
   * The reconnect delay of a watch stream. Watches lose nothing by waiting, so they reconnect after all
   * sessions.
   */
  get watchReconnectMs(): number {
    return this.scaled(0, (1 + this.#place) * this.#reconnectWindowMs);
  }

  /** The delay in milliseconds before the session migrates away from a node that is shutting down. */
  get leaveMs(): number {
    return this.#place * Math.min(this.#reconnectWindowMs, bounds.leaveMaxMs);
  }

  /**
   * The timeout for a node's HTTP/2 handshake, in milliseconds. A frozen node still accepts TCP connections,
   * so the timeout must leave enough of the TTL to try another node. `factor` grows after failed rounds.
   */
  dialTimeoutMs(factor = 1): number {
    const largeMs = Math.min(bounds.largeFleetDialTimeoutMs, this.#ttlMs / 4);
    return Math.max(factor * bounds.dialTimeoutMs, this.scaled(0, largeMs));
  }

  /**
   * Returns how long to wait for the welcome message, in milliseconds, once the handshake has shown that the
   * node is running.
   */
  welcomeTimeoutMs(factor = 1): number {
    const largeMs = Math.min(bounds.largeFleetWelcomeTimeoutMs, this.#ttlMs / 2);
    return Math.max(factor * bounds.welcomeTimeoutMs, this.scaled(0, largeMs));
  }

  /**
   * Returns the delay in milliseconds before the next endpoint is dialled in parallel, given the session's
   * remaining TTL `validMs`. A new or possibly expired session has no deadline, and dials one endpoint at a
   * time.
   */
  headStartMs(validMs: number): number {
    if (validMs <= 0) return Number.POSITIVE_INFINITY;
    return Math.max(bounds.dialHeadStartMinMs, this.#ttlMs * HEAD_START_SHARE, this.scaled(0, validMs / 2));
  }

  get #reconnectWindowMs(): number {
    return Math.min(
      (this.#nodeSessions * 1_000) / bounds.reconnectingPerSecond,
      this.#ttlMs * RECONNECT_SHARE,
    );
  }
}
