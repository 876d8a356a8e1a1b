/** Number of election timeouts without progress after which a broken connection is treated as the cause. */
const WAIT_TIMEOUTS = 2;
/**
 * Number of election timeouts that the new connection gets to make progress before the follower counts as
 * stalled.
 */
const RETRY_TIMEOUTS = 1;
/**
 * Number of election timeouts that a leader waits before campaigning again after stepping down because of a
 * stall.
 */
export const STAND_BACK_TIMEOUTS = 5;

/**
 * Detects, at the leader, a follower that responds to heartbeats but receives no entries. Heartbeats are
 * small and have their own connection, so they pass a link that loses large packets. Time alone cannot
 * distinguish that from a slow link or disk, but the transport can: it closes a connection on which no bytes
 * arrive.
 *
 * Invariant: a follower is stalled only if it lacked entries and made no progress for WAIT_TIMEOUTS, then a
 * transfer to it failed, and it still made no progress for RETRY_TIMEOUTS. Only ticks in which the follower
 * responds to heartbeats count. It stays stalled until it makes progress.
 */
export class Stall {
  readonly #electionTicks: number;
  #waitedTicks = 0;
  /** The value of `#waitedTicks` from which the follower is stalled. */
  #limitTicks = Number.POSITIVE_INFINITY;

  constructor(electionTicks: number) {
    this.#electionTicks = electionTicks;
  }

  get isStalled(): boolean {
    return this.#waitedTicks >= this.#limitTicks;
  }

  /** Records a tick during which the follower was responsive but missing entries. */
  waited(): void {
    this.#waitedTicks++;
  }

  /** Records that the follower's replication connection broke or a snapshot transfer failed. */
  failed(): void {
    if (this.#waitedTicks < WAIT_TIMEOUTS * this.#electionTicks) return;
    this.#limitTicks = Math.min(this.#limitTicks, this.#waitedTicks + RETRY_TIMEOUTS * this.#electionTicks);
  }

  /** Records that the follower acknowledged new entries or a snapshot chunk. */
  progressed(): void {
    this.#waitedTicks = 0;
    this.#limitTicks = Number.POSITIVE_INFINITY;
  }
}
