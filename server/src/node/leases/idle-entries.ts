import { nodeBounds } from "../bounds.ts";

/**
 * Schedules the log entries that advance the cluster's elapsed time while keys with a TTL exist, even if no
 * client writes.
 *
 * Invariant: a change of leader loses at most `nodeBounds.elapsedTimeEntryMs`, and at most half of a term that
 * lasted `nodeBounds.leaseCheckpointFirstMs` or longer. So keys expire however often the leader changes.
 */
export class IdleEntries {
  readonly #sinceMs: number;
  #dueMs: number;

  /** `sinceMs` is when this node became leader. */
  constructor(sinceMs: number) {
    this.#sinceMs = sinceMs;
    this.#dueMs = sinceMs + nodeBounds.leaseCheckpointFirstMs;
  }

  get dueMs(): number {
    return this.#dueMs;
  }

  /** Returns whether an entry is due, and then schedules the next. */
  take(nowMs: number): boolean {
    if (nowMs < this.#dueMs) return false;
    this.#dueMs = nowMs + Math.min(nowMs - this.#sinceMs, nodeBounds.elapsedTimeEntryMs);
    return true;
  }
}
