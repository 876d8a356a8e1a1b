import { bounds } from "../bounds.js";

/**
 * For each such period that a session waits for its turn to dial, in milliseconds, it gives each node one
 * more base timeout.
 */
const PATIENCE_STEP_MS = 250;

/**
 * The random position of a session in the order in which the sessions of its node may dial.
 *
 * A node that is slow for a moment is silent to all its sessions at once. If all of them dialled another
 * node, the new connections would slow the cluster down further and cause the next suspicion sooner: it would
 * not recover by itself, even without any other load. So only a limited number of sessions dial per second,
 * as the bounds say.
 */
export class DialStagger {
  /** How many sessions come before this one. */
  #before = 0;

  /** The session is at a node that has `sessions`; `place` is its place among them, from 0 to 1. */
  joined(sessions: number, place = Math.random()): void {
    this.#before = place * sessions;
  }

  /**
   * Extra time before the session suspects its node of hanging or being cut off, in milliseconds; 0 for a
   * node's only session.
   */
  get suspicionMs(): number {
    return (this.#before * 1_000) / bounds.suspectingPerSecond;
  }

  /**
   * How long the session waits before it dials after its stream broke, in milliseconds: all the others may
   * have to dial, too.
   */
  get reconnectMs(): number {
    return (this.#before * 1_000) / bounds.reconnectingPerSecond;
  }

  /** Factor for the time that the session then waits for each node: those ahead of it are served first. */
  get dialPatience(): number {
    return Math.min(1 + this.reconnectMs / PATIENCE_STEP_MS, bounds.dialPatienceInCrowdMax);
  }
}
