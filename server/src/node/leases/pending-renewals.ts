import { IdTable, type LeaseId } from "../../state-machine/index.ts";

/** The pending renewals of one lease. */
interface UnderWay {
  count: number;
  /** When the first of these renewals arrived. */
  readonly sinceMs: number;
}

/**
 * Renewals that the leader has received but not yet confirmed or failed, by lease. Tracking starts at the
 * election, when the leader may not have applied earlier entries yet and so may not know every lease.
 */
export class PendingRenewals {
  #term = 0;
  #leases = new IdTable<UnderWay>();

  /** Records renewals received as leader of `term`. */
  begin(ids: readonly LeaseId[], term: number, nowMs: number): void {
    if (term !== this.#term) {
      this.#term = term;
      this.#leases = new IdTable();
    }
    for (const id of ids) {
      const known = this.#leases.get(id);
      if (known === undefined) this.#leases.set(id, { count: 1, sinceMs: nowMs });
      else known.count += 1;
    }
  }

  /** Records that renewals received in `term` were confirmed or failed. */
  end(ids: readonly LeaseId[], term: number): void {
    if (term !== this.#term) return;
    for (const id of ids) {
      const known = this.#leases.get(id);
      if (known === undefined) continue;
      known.count -= 1;
      if (known.count === 0) this.#leases.delete(id);
    }
  }

  /**
   * Returns the arrival time of the lease's first pending renewal in `term`, or undefined if there is none.
   */
  since(id: LeaseId, term: number): number | undefined {
    return term === this.#term ? this.#leases.get(id)?.sinceMs : undefined;
  }
}
