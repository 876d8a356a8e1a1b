import { bounds } from "../bounds.js";

/** What a node reports when it accepts a session. */
export interface Fleet {
  readonly nodeSessions: number;
  /** 0 from an older server. */
  readonly clusterSessions: number;
  readonly ttlMs: number;
}

/** Share of the TTL within which every session of a lost node has begun to dial. */
const RECONNECT_SHARE = 1 / 4;
/** Share of that time which is random, for fleets that started together and renew together. */
const RANDOM_SHARE = 1 / 3;
/**
 * Share of the TTL for which a keepalive in a crowd waits for the session's node. It begins with two thirds
 * left, so it can still dial another node afterwards.
 */
const STAY_SHARE = 1 / 6;
/** Share of the TTL for which an attempt to resume a session runs alone, at least. */
const HEAD_START_SHARE = 1 / 10;
/** Share of the TTL within which a failed move is first retried. A move begins with a third left. */
const MOVE_BACKOFF_SHARE = 1 / 8;

/**
 * The random position of a session in the order in which the sessions of its node may dial.
 *
 * A node that is slow for a moment is silent to all its sessions at once. If all of them dialled another
 * node, the new connections would slow the cluster down further and cause the next suspicion sooner: it would
 * not recover by itself, even without any other load. So only a limited number of sessions dial per second,
 * as the bounds say.
 */
export class DialStagger {
  /** Whether the session is dialling after its stream broke. */
  isResuming = false;
  #place = 0;
  #fleet: Fleet = { nodeSessions: 0, clusterSessions: 0, ttlMs: 0 };

  /** The session has joined a node. `place` is its place among the sessions there, from 0 to 1. */
  joined(fleet: Fleet, place = Math.random()): void {
    this.isResuming = false;
    this.#fleet = fleet;
    this.#place = place;
  }

  /** Whether the cluster has so many sessions that they must spread over the nodes and dial sparingly. */
  get isCrowded(): boolean {
    const { nodeSessions, clusterSessions } = this.#fleet;
    return Math.max(nodeSessions, clusterSessions) > bounds.crowdSessions;
  }

  /**
   * Extra time before the session suspects its node of hanging or being cut off, in milliseconds; 0 for a
   * node's only session.
   */
  get suspicionMs(): number {
    return (this.#place * this.#fleet.nodeSessions * 1_000) / bounds.suspectingPerSecond;
  }

  /**
   * How long the session waits before it dials after its stream broke, in milliseconds: all the others may
   * have to dial, too. In a crowd, the sessions that would expire first dial first. `freshness` is 1 just
   * after a keepalive, and 0 when the next one is due.
   */
  reconnectMs(freshness: number): number {
    const place = this.isCrowded ? RANDOM_SHARE * this.#place + (1 - RANDOM_SHARE) * freshness : this.#place;
    return place * this.#reconnectWindowMs;
  }

  /** The same for a watch stream. Watches lose nothing by waiting, so they follow all sessions. */
  get watchReconnectMs(): number {
    return this.isCrowded ? (1 + this.#place) * this.#reconnectWindowMs : 0;
  }

  /** Milliseconds before the session leaves a node that has announced that it stops. */
  get dismissalMs(): number {
    return this.#place * Math.min(this.#reconnectWindowMs, bounds.dismissalMaxMs);
  }

  /** Milliseconds for which a keepalive relies on the stream of the session, and dials no other node. */
  keepAliveStayMs(ttlMs: number): number {
    if (this.isCrowded) return ttlMs * STAY_SHARE;
    const turnMs = this.isResuming ? Math.min(this.suspicionMs, ttlMs * RECONNECT_SHARE) : 0;
    return turnMs > bounds.tickMs ? turnMs : 0;
  }

  /**
   * Milliseconds to wait for a node's HTTP/2 handshake. A frozen node still completes the TCP handshake, so
   * this wait stays short even in a crowd. `patience` is the factor after unsuccessful rounds.
   */
  dialTimeoutMs(patience = 1): number {
    return Math.max(patience * bounds.dialTimeoutMs, this.#inCrowd(bounds.crowdDialTimeoutMs, 1 / 4));
  }

  /** Milliseconds to wait for the welcome of a node that has completed the handshake, and so is running. */
  welcomeTimeoutMs(patience = 1): number {
    return Math.max(patience * bounds.welcomeTimeoutMs, this.#inCrowd(bounds.crowdWelcomeTimeoutMs, 1 / 2));
  }

  /**
   * Milliseconds after which a session that is valid for another `validMs` also dials the next endpoint. The
   * timeouts suffice outside a crowd, and once the session has lapsed, haste would only add load.
   */
  headStartMs(validMs: number): number {
    if (!this.isCrowded || validMs <= 0) return Number.POSITIVE_INFINITY;
    return Math.max(validMs / 2, this.#fleet.ttlMs * HEAD_START_SHARE);
  }

  /** Milliseconds before a failed move is retried: half to all of a limit that doubles with each `step`. */
  moveBackoffMs(step: number): number {
    return (this.#fleet.ttlMs * Math.min(1, MOVE_BACKOFF_SHARE * 2 ** step) * (1 + Math.random())) / 2;
  }

  /** A timeout for crowds, cut to a share of the TTL so that time remains for another node. */
  #inCrowd(timeoutMs: number, ttlShare: number): number {
    return this.isCrowded ? Math.min(timeoutMs, this.#fleet.ttlMs * ttlShare) : 0;
  }

  get #reconnectWindowMs(): number {
    const { nodeSessions, ttlMs } = this.#fleet;
    return Math.min((nodeSessions * 1_000) / bounds.reconnectingPerSecond, ttlMs * RECONNECT_SHARE);
  }
}
