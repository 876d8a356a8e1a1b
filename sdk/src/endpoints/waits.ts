import { bounds } from "../bounds.ts";
import type { FleetPacing } from "./fleet-pacing.ts";

/** The milliseconds in which a client usually gives up on a node: for a response, and then for any data. */
export const USUAL_FAILOVER_MS = 2 * bounds.silenceTimeoutMs;

const UNLIMITED = Number.POSITIVE_INFINITY;
/** The share of a waiter's time for the node that was serving it. A smaller one makes slow nodes lose sessions. */
const FAILOVER_SHARE = 1 / 2;
/**
 * The shares for each further node. Behind one address, several attempts may reach the same hung node. What is left
 * of a TTL shrinks with each attempt, so its share can be larger.
 */
const ATTEMPT_SHARES = { timeout: 1 / 5, ttl: 1 / 3 };
/**
 * The largest factor for a node that holds a hello. A long outage raises the factor although no node is slow, and
 * the client must still find a restarted node within the default TTL.
 */
const HELD_FACTOR_MAX = 4;

/** The deadlines of whoever waits, in milliseconds. An application's watch has none. */
export interface Waiter {
  /** The whole timeout of its call. If what is left counted, each call would hurry in a long outage. */
  readonly timeoutMs?: number | undefined;
  /** What is left of the TTL of its session or lease. Once that has passed, no haste can save the locks. */
  readonly ttlLeftMs?: number | undefined;
}

/** Everything on which a wait depends. */
export interface Situation {
  /** The client's `Patience`: 1, unless repeated timeouts suggest that the nodes are slow. */
  readonly factor: number;
  /** Whether a late response has confirmed the factor. Otherwise it may be left over from an outage. */
  readonly hasMetSlowNode: boolean;
  /** The other sessions of a failed node may be ahead of this client. */
  readonly fleet: Pick<FleetPacing, "staggerMs" | "reconnectWindowMs">;
  readonly waiter?: Waiter | undefined;
}

/** How long a client waits for one node before it tries something else, in milliseconds. */
export interface Waits {
  /** The factor by which the client also slows down work for which nobody waits. */
  readonly factor: number;

  /** Until a response or a heartbeat is overdue. */
  readonly responseMs: number;
  /** Until a node that does not serve is given up. After half of this time it is pinged. */
  readonly failoverMs: number;

  /** For how long a dial, a ping or a small request runs alone, before the next node is tried too. */
  readonly headStartMs: number;
  /** The same for a dial that no node has accepted. Even an overloaded node's kernel accepts promptly. */
  readonly unacceptedHeadStartMs: number;
  /** Until an address of unknown kind is dialled again, in case it leads to another node too. */
  readonly redialMs: number;

  /** For how long a hello that creates a session runs alone. A second one would create a second session. */
  readonly creationMs: number;
  /** Until an attempt without a response is pinged, or a rejected request is repeated. */
  readonly repeatMs: number;
  /** Until the connection of an unanswered ping is assumed to be lost. */
  readonly pingSilenceMs: number;
  /** Until the connection of a held hello is assumed to be lost, once the node's next heartbeat is due. */
  readonly heldSilenceMs: number;
  /** The timeout of a ping or a hello. It limits the pending attempts at a node. */
  readonly attemptTimeoutMs: number;
}

/**
 * Returns the waits of an attempt that begins now. There are two rules:
 *
 * 1. Each wait is its usual length times the factor, plus the time that the fleet needs.
 * 2. Whoever waits for one node keeps enough time to try another. So a wait that holds up the next node grows
 *    to at most a share of the waiter's timeout, or of what is left of its TTL. Failovers are exempt once a node
 *    has proved slow.
 *
 * Invariant: no wait is shorter than usual, or shrinks as the factor grows. So slower nodes never get more work.
 */
export function waitsFor({ factor, hasMetSlowNode, fleet, waiter = {} }: Situation): Waits {
  const { dialHeadStartMs, redialMs, repeatMs, silenceTimeoutMs } = bounds;
  const { timeoutMs = UNLIMITED } = waiter;
  const ttlLeftMs = liveTtlMs(waiter);
  const patientMs = (usualMs: number): number => factor * usualMs + fleet.reconnectWindowMs;
  const attemptMaxMs = Math.min(ATTEMPT_SHARES.timeout * timeoutMs, ATTEMPT_SHARES.ttl * ttlLeftMs);
  // A failover replaces a connection. If deadlines could hasten one at slow nodes, the handshakes and hellos would
  // keep those nodes overloaded for good.
  const failoverMaxMs = hasMetSlowNode ? UNLIMITED : FAILOVER_SHARE * Math.min(timeoutMs, ttlLeftMs);
  return {
    factor,
    responseMs: silenceTimeoutMs + fleet.staggerMs,
    failoverMs: limited(factor * USUAL_FAILOVER_MS, USUAL_FAILOVER_MS, failoverMaxMs),
    headStartMs: limited(patientMs(dialHeadStartMs), dialHeadStartMs, attemptMaxMs),
    unacceptedHeadStartMs: limited(dialHeadStartMs + fleet.reconnectWindowMs, dialHeadStartMs, attemptMaxMs),
    redialMs: limited(patientMs(redialMs), redialMs, attemptMaxMs),
    creationMs: factor * bounds.sessionCreationMs,
    repeatMs: patientMs(repeatMs),
    pingSilenceMs: patientMs(silenceTimeoutMs),
    heldSilenceMs: Math.min(factor, HELD_FACTOR_MAX) * USUAL_FAILOVER_MS + fleet.reconnectWindowMs,
    attemptTimeoutMs: 8 * patientMs(repeatMs),
  };
}

function limited(wantedMs: number, usualMs: number, maxMs: number): number {
  return Math.max(usualMs, Math.min(wantedMs, maxMs));
}

function liveTtlMs({ ttlLeftMs = 0 }: Waiter): number {
  return ttlLeftMs > 0 ? ttlLeftMs : UNLIMITED;
}

/** Returns the deadlines of several who wait together: the nearest of each kind. */
export function mostUrgent(waiters: Iterable<Waiter>): Waiter {
  let timeoutMs = UNLIMITED;
  let ttlLeftMs = UNLIMITED;
  for (const waiter of waiters) {
    timeoutMs = Math.min(timeoutMs, waiter.timeoutMs ?? timeoutMs);
    ttlLeftMs = Math.min(ttlLeftMs, liveTtlMs(waiter));
  }
  return { timeoutMs, ttlLeftMs };
}
