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
/** The part of the promised two seconds that a holder does not need to move its watch. */
const LARGE_FLEET_HOLDER_DELAY_MS = 1_500;

/**
 * Computes a client's reconnect delays from the number of sessions (the "fleet") and the client's random rank
 * among them.
 *
 * When a node stalls briefly, all its sessions notice at once. If they all connected to another node, the new
 * connections would slow the cluster further, and it would not recover. So the clients of a node act at
 * `reconnectingPerSecond`, which is the 2 ms per session in the promised recovery time.
 */
export class FleetPacing {
  #place = 0;
  #ttlMs = 0;
  #nodeSessions = 0;
  #sessions = 0;
  #isDistant = false;

  /**
   * Called when the session connects to a node. `place` is its random rank among that node's sessions, from 0
   * to 1. `isDistant` is whether the node is in another region.
   */
  joined(fleet: Fleet, ttlMs: number, place: number, isDistant = false): void {
    this.#isDistant = isDistant;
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
    return this.#isDistant ? this.#sessions <= bounds.largeDistantFleetSessions : !this.isLarge;
  }

  get isSmall(): boolean {
    return this.#sessions <= bounds.smallFleetSessions;
  }

  get isLarge(): boolean {
    return this.#sessions > bounds.largeFleetSessions;
  }

  /**
   * Returns the milliseconds that the node's sessions, or its `clients` if they are more, need to reconnect.
   */
  spreadMs(clients = 0): number {
    return (Math.max(clients, this.#nodeSessions) * 1_000) / bounds.reconnectingPerSecond;
  }

  /** The milliseconds within which a response is due. They include this client's turn within `spreadMs`. */
  get responseMs(): number {
    return bounds.silenceTimeoutMs + this.#place * this.spreadMs();
  }

  /** The milliseconds that all sessions need to measure the distance to the nodes. */
  get surveySpreadMs(): number {
    return (this.#sessions * 1_000) / bounds.surveysPerSecond;
  }

  /** This client's turn within `surveySpreadMs`. */
  get surveyMs(): number {
    return this.#place * this.surveySpreadMs;
  }

  /**
   * Returns the reconnect delay in milliseconds for a session with `ttlLeftMs` of its TTL remaining. Sessions
   * closer to expiry reconnect sooner.
   */
  reconnectMs(ttlLeftMs: number): number {
    // 1 just after a keepalive, and 0 when the next one is due.
    const freshness = Math.max(0, (3 * ttlLeftMs) / this.#ttlMs - 2);
    const delayMs = (RANDOM_SHARE * this.#place + (1 - RANDOM_SHARE) * freshness) * this.reconnectWindowMs;
    return delayMs > bounds.tickMs ? delayMs : 0;
  }

  /** The reconnect delay of a broken watch stream, in milliseconds. */
  get watchReconnectMs(): number {
    return this.#place * this.reconnectWindowMs;
  }

  /**
   * How much longer the watches of held locks wait after a failure, in milliseconds. They would compete with
   * the sessions, which lose their locks if they are late.
   */
  get holderDelayMs(): number {
    return this.reconnectWindowMs + (this.isLarge ? LARGE_FLEET_HOLDER_DELAY_MS : 0);
  }

  /** The delay in milliseconds before the session migrates away from a node that is shutting down. */
  get leaveMs(): number {
    return this.#place * Math.min(this.reconnectWindowMs, bounds.leaveMaxMs);
  }

  /** How long an attempt may be pending before an address of unknown kind is dialled again, in ms. */
  get redialMs(): number {
    return bounds.redialMs + 2 * this.reconnectWindowMs;
  }

  /** The timeout of a ping or a hello, in milliseconds. It limits the pending attempts at a node. */
  get attemptTimeoutMs(): number {
    return 8 * this.redialMs;
  }

  /**
   * Returns the delay in milliseconds before the next endpoint is dialled in parallel. It shrinks with the
   * session's remaining TTL `ttlLeftMs`, unless the session may already have expired.
   */
  headStartMs(ttlLeftMs = 0): number {
    const limitMs = ttlLeftMs > 0 ? ttlLeftMs / 3 : Number.POSITIVE_INFINITY;
    return bounds.dialHeadStartMs + Math.min(this.reconnectWindowMs, limitMs);
  }

  /** Milliseconds within which all sessions of a failed node start to reconnect. */
  get reconnectWindowMs(): number {
    return Math.min(this.spreadMs(), this.#ttlMs * RECONNECT_SHARE);
  }
}
