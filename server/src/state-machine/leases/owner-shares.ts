/** A user's usage of the cluster-wide limits. */
interface OwnerUsage {
  /** The number of leases, including sessions. */
  leases: number;
  /** Bytes of results that the user's sessions keep. */
  resultBytes: number;
}

const none: Readonly<OwnerUsage> = { leases: 0, resultBytes: 0 };

/**
 * Tracks each user's lease count and stored result bytes. These totals are derived from the leases and are
 * not persisted.
 */
export class OwnerShares {
  readonly #shares = new Map<string, OwnerUsage>();

  usageOf(owner: string): Readonly<OwnerUsage> {
    return this.#shares.get(owner) ?? none;
  }

  /** Adds to a user's share; negative numbers subtract. Leases without an owner are not counted. */
  add(owner: string, leases: number, resultBytes: number): void {
    if (owner === "") return;
    const share = this.#shares.get(owner);
    if (share === undefined) this.#shares.set(owner, { leases, resultBytes });
    else {
      share.leases += leases;
      share.resultBytes += resultBytes;
      if (share.leases === 0) this.#shares.delete(owner);
    }
  }
}
