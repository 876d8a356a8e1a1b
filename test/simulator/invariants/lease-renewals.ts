/**
 * Tracks lease renewals that are written to the log, as happens once a lease's remaining TTL has been
 * checkpointed. The lease must not expire until such a keepalive completes or times out.
 */
export class LogRenewals {
  // The simulation time at which each lease's latest renewal was first applied.
  readonly #appliedMs = new Map<number, number>();
  #count = 0;
  #overdue = 0;

  /** Number of leases renewed through a log entry. */
  get count(): number {
    return this.#count;
  }

  /** Number of renewed leases that could have expired before their renewal entry was applied. */
  get overdue(): number {
    return this.#overdue;
  }

  /** Records a renewal through the log. Without it, the lease could have expired from `dueMs` on. */
  applied(lease: number, dueMs: number, trueMs: number): void {
    this.#appliedMs.set(lease, trueMs);
    this.#count += 1;
    if (trueMs > dueMs) this.#overdue += 1;
  }

  /** Returns the simulation time at which a log entry last renewed the lease, or 0 if none has. */
  lastMs(lease: number): number {
    return this.#appliedMs.get(lease) ?? 0;
  }
}
