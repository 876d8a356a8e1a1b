import type { Entry, LeaseId, LeaseInfo, StateMachine } from "../../state-machine/index.ts";
import { reportedTimeMs } from "../advanced-time.ts";

/** The state with the deadlines. `machine` is replaced when a snapshot is installed. */
export interface DeadlinesState {
  readonly machine: Pick<
    StateMachine,
    "elapsedMs" | "elapsedStamps" | "leasesByDeadline" | "leaseWithoutKeys"
  >;
}

/**
 * Relates the deadlines of keys with a TTL, which the state has in the cluster's elapsed time, to this node's
 * monotonic clock. It keeps nothing for each key, and works alike on the leader and on followers.
 *
 * Invariant: a deadline is not reached before its TTL has passed in real time. The elapsed time is taken from the
 * last entry with a stamp, and continues on this node's clock from a moment after that entry was appended. It must
 * be taken again at every such entry, since it leaves out the time between two leaders.
 */
export class KeyDeadlines {
  readonly #state: DeadlinesState;
  /** The state's elapsed time, and this node's clock when it was taken. */
  #last: { readonly stamps: number; readonly elapsedMs: number; readonly nowMs: number } | undefined;

  constructor(state: DeadlinesState) {
    this.#state = state;
  }

  /** Takes the elapsed time from the state, if an entry has set it. Call it after entries were applied. */
  synchronize(nowMs: number): void {
    const { elapsedStamps: stamps, elapsedMs } = this.#state.machine;
    if (stamps !== this.#last?.stamps || elapsedMs !== this.#last.elapsedMs)
      this.#last = { stamps, elapsedMs, nowMs };
  }

  #elapsedMs(nowMs: number): number {
    this.synchronize(nowMs);
    return this.#state.machine.elapsedMs + nowMs - (this.#last?.nowMs ?? nowMs);
  }

  /** Returns the time on this node's clock at which the first key expires. */
  firstDueMs(nowMs: number): number {
    const deadlineMs = this.#state.machine.leasesByDeadline.first?.deadlineMs;
    return deadlineMs === undefined ? Number.POSITIVE_INFINITY : nowMs + deadlineMs - this.#elapsedMs(nowMs);
  }

  /** Yields the leases of expired keys. */
  due(nowMs: number): Iterable<Pick<LeaseInfo, "id" | "keyCount">> {
    return this.#state.machine.leasesByDeadline.due(this.#elapsedMs(nowMs));
  }

  /** Returns the TTL of a lease that ends with its keys; undefined if there is no such lease. */
  ttlMs(id: LeaseId): number | undefined {
    const lease = this.#state.machine.leaseWithoutKeys(id);
    return lease?.deadlineMs === undefined ? undefined : lease.ttlMs;
  }

  /** Returns the time that such a lease has left, which is at least 1 until it is deleted. */
  leaseRemainingMs(id: LeaseId, nowMs: number): number | undefined {
    const deadlineMs = this.#state.machine.leaseWithoutKeys(id)?.deadlineMs;
    return deadlineMs && Math.max(1, Math.ceil(deadlineMs - this.#elapsedMs(nowMs)));
  }

  /**
   * Returns the time that a version with a TTL has left. Its lease knows about renewals, but has ended if the key
   * was overwritten or deleted. A version from before feature level 17 then has only the time of day to go by.
   */
  remainingMs({ lease, ttlMs, deadlineMs, timeMs = 0 }: Entry, nowMs: number): number | undefined {
    if (ttlMs === undefined) return undefined;
    const leftMs =
      this.leaseRemainingMs(lease, nowMs) ??
      (deadlineMs === undefined
        ? ttlMs - Math.max(0, reportedTimeMs() - timeMs)
        : deadlineMs - this.#elapsedMs(nowMs));
    return Math.max(0, Math.ceil(leftMs));
  }
}
