import { bounds } from "../bounds.js";
import type { FleetPacing } from "./fleet-pacing.js";

/** How many attempts fit into a call's timeout. Behind one address, several may reach the same hung node. */
const ATTEMPTS_PER_TIMEOUT = 5;

/** Who waits. A watch has no deadline, so it names nobody. */
export type Waiter =
  | { readonly kind: "call"; readonly timeoutMs: number; readonly waitMaxMs: number }
  | {
      readonly kind: "session";
      readonly ttlMs: number;
      readonly ttlLeftMs: number;
      readonly isBalanced: boolean;
    };

/** Everything on which a wait depends. */
export interface Situation {
  /** The client's `Patience`: 1, unless repeated timeouts suggest that the nodes are slow. */
  readonly factor: number;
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
  /** From then until a node that has sent nothing is given up. */
  readonly silenceMs: number;
  /** Until a node that reports that it cannot serve is given up. */
  readonly verdictMs: number;

  /** For how long a dial, a ping or a small request runs alone, before the next node is tried too. */
  readonly headStartMs: number;
  /** The same for a dial that no node has accepted. Even an overloaded node's kernel accepts promptly. */
  readonly unacceptedHeadStartMs: number;
  /** The same for a hello that creates a session, which a node must commit. */
  readonly creationMs: number;
  /** Until an address of unknown kind is dialled again, in case it leads to another node too. */
  readonly redialMs: number;
  /** Until an attempt without a response is pinged, or a rejected request is repeated. */
  readonly repeatMs: number;
  /** Until the connection of an unanswered ping is assumed to be lost. */
  readonly pingSilenceMs: number;
  /** The timeout of a ping or a hello. It limits the pending attempts at a node. */
  readonly attemptTimeoutMs: number;
}

/**
 * Returns the waits of an attempt that begins now.
 *
 * Invariant: no wait shrinks as the factor grows, so slower nodes never get more work.
 */
export function waitsFor({ factor, fleet, waiter }: Situation): Waits {
  const waitMs = (usualMs: number): number => factor * usualMs + fleet.reconnectWindowMs;
  const usualHeadStartMs = bounds.dialHeadStartMs + fleet.reconnectWindowMs;
  const maxMs = waitMaxMs(waiter, usualHeadStartMs);
  // A live session waits for its fleet less as it nears its expiry.
  const isLiveSession = waiter?.kind === "session" && waiter.ttlLeftMs > 0;
  const fleetMaxMs = isLiveSession ? bounds.dialHeadStartMs + waiter.ttlLeftMs / 3 : usualHeadStartMs;
  return {
    factor,
    responseMs: factor * bounds.silenceTimeoutMs + fleet.staggerMs,
    silenceMs: factor * bounds.silenceTimeoutMs,
    verdictMs: factor * 2 * bounds.silenceTimeoutMs,
    headStartMs: Math.min(waitMs(bounds.dialHeadStartMs), maxMs),
    unacceptedHeadStartMs: Math.min(usualHeadStartMs, fleetMaxMs, maxMs),
    creationMs: factor * bounds.sessionCreationMs,
    redialMs: Math.min(waitMs(bounds.redialMs), Math.max(maxMs, bounds.redialMs)),
    repeatMs: waitMs(bounds.repeatMs),
    pingSilenceMs: waitMs(bounds.silenceTimeoutMs),
    attemptTimeoutMs: 8 * waitMs(bounds.repeatMs),
  };
}

/** Returns the longest that one node may keep the waiter from another, however patient the client is. */
function waitMaxMs(waiter: Waiter | undefined, usualHeadStartMs: number): number {
  if (waiter?.kind === "call")
    return Math.min(waiter.waitMaxMs, Math.max(usualHeadStartMs, waiter.timeoutMs / ATTEMPTS_PER_TIMEOUT));
  if (waiter === undefined || waiter.ttlLeftMs <= 0) return Number.POSITIVE_INFINITY;
  // The last third of the TTL has time for two nodes. Behind a balancer, several attempts may reach the
  // failed node again.
  const attempts = waiter.isBalanced ? 4 : 2;
  return Math.max(bounds.dialHeadStartMs, waiter.ttlMs / 3 / attempts);
}
