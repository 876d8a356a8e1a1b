import { IdTable, type LeaseId } from "../../state-machine/index.js";

/** The renewals of one lease that are under way. */
interface UnderWay {
  count: number;
  /** When the first of these renewals arrived. */
  readonly sinceMs: number;
}

/**
 * Renewals that a leader has received, and neither confirmed nor given up, by lease. They are tracked from
 * the start of a leadership, when the new leader may not have applied its predecessors' entries yet, and so
 * not know all leases.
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

  /** When the first of the lease's renewals under way in `term` came in; undefined when there is none. */
  since(id: LeaseId, term: number): number | undefined {
    return term === this.#term ? this.#leases.get(id)?.sinceMs : undefined;
  }
}
