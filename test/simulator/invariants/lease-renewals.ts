import type { Checkpoint } from "../../../server/src/state-machine/index.ts";

/**
 * Tracks lease renewals that are written to the log, as happens once a lease's remaining TTL has been
 * checkpointed. The lease must not expire until such a keepalive completes or times out.
 */
export class LogRenewals {
  // The simulation time at which each lease's latest renewal was first applied.
  readonly #appliedMs = new Map<number, number>();
  // The simulation time at which a leader first proposed a renewal, by its term and applied index.
  readonly #proposedMs = new Map<string, number>();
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

  /** Records a leader's proposal, if it renews a lease. */
  proposed(checkpoint: Checkpoint, trueMs: number): void {
    const isRenewal = checkpoint.leases.some(({ remainingMs }) => remainingMs === 0);
    if (isRenewal && !this.#proposedMs.has(keyOf(checkpoint)))
      this.#proposedMs.set(keyOf(checkpoint), trueMs);
  }

  /** Returns the earliest simulation time at which a renewal can have been proposed. */
  proposedMs(checkpoint: Checkpoint): number {
    return this.#proposedMs.get(keyOf(checkpoint)) ?? 0;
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

function keyOf({ term, asOfIndex }: Checkpoint): string {
  return `${term} ${asOfIndex}`;
}
