import { bounds } from "../bounds.js";
import type { FleetPacing } from "./fleet-pacing.js";

/**
 * Into how many waits a waiter's time is divided. A verdict takes two. Behind one address, several of the
 * following attempts may reach the same hung node.
 */
const WAITS_PER_DEADLINE = 5;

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
  /** Whether the node's latest response came in the usual time, so that the factor may be outdated. */
  readonly wasPrompt: boolean;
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
  readonly verdictMs: number;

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
  /** The timeout of a ping or a hello. It limits the pending attempts at a node. */
  readonly attemptTimeoutMs: number;
}

/**
 * Returns the waits of an attempt that begins now. There are two rules:
 *
 * 1. Each wait is its usual length times the factor, plus the time that the fleet needs.
 * 2. Whoever waits for one node keeps enough time to try another. So a wait that holds up the next node grows
 *    to at most a fifth of the waiter's timeout, or of what is left of its TTL.
 *
 * Invariant: no wait is shorter than usual, or shrinks as the factor grows. So slower nodes never get more work.
 */
export function waitsFor({ factor, wasPrompt, fleet, waiter = {} }: Situation): Waits {
  const patientMs = (usualMs: number): number => factor * usualMs + fleet.reconnectWindowMs;
  const { dialHeadStartMs, redialMs, repeatMs, silenceTimeoutMs } = bounds;
  const timeMs = timeOf(waiter);
  // A verdict replaces a connection. If every call could hasten one, the handshakes would keep slow nodes
  // overloaded for good. A TTL cannot do that, because it ends.
  const verdictTimeMs = wasPrompt ? timeMs : timeOf({ ttlLeftMs: waiter.ttlLeftMs });
  return {
    factor,
    responseMs: silenceTimeoutMs + fleet.staggerMs,
    verdictMs: 2 * limited(factor * silenceTimeoutMs, silenceTimeoutMs, verdictTimeMs),
    headStartMs: limited(patientMs(dialHeadStartMs), dialHeadStartMs, timeMs),
    unacceptedHeadStartMs: limited(dialHeadStartMs + fleet.reconnectWindowMs, dialHeadStartMs, timeMs),
    redialMs: limited(patientMs(redialMs), redialMs, timeMs),
    creationMs: factor * bounds.sessionCreationMs,
    repeatMs: patientMs(repeatMs),
    pingSilenceMs: patientMs(silenceTimeoutMs),
    attemptTimeoutMs: 8 * patientMs(repeatMs),
  };
}

function limited(wantedMs: number, usualMs: number, timeMs: number): number {
  return Math.max(usualMs, Math.min(wantedMs, timeMs / WAITS_PER_DEADLINE));
}

/** Returns the milliseconds that the waiter has. */
function timeOf({ timeoutMs = Number.POSITIVE_INFINITY, ttlLeftMs = 0 }: Waiter): number {
  return ttlLeftMs > 0 ? Math.min(timeoutMs, ttlLeftMs) : timeoutMs;
}

/** Returns the deadlines of several who wait together: the nearest of each kind. */
export function mostUrgent(waiters: Iterable<Waiter>): Waiter {
  let timeoutMs = Number.POSITIVE_INFINITY;
  let ttlLeftMs = Number.POSITIVE_INFINITY;
  for (const waiter of waiters) {
    timeoutMs = Math.min(timeoutMs, waiter.timeoutMs ?? timeoutMs);
    ttlLeftMs = Math.min(ttlLeftMs, timeOf({ ttlLeftMs: waiter.ttlLeftMs }));
  }
  return { timeoutMs, ttlLeftMs };
}
