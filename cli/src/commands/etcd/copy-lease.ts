/** Milliseconds for which the copies of leased keys outlive a mirror that was killed or cut off. */
export const COPY_LEASE_TTL_MS = 15_000;

/** A lease that is kept alive until `stop` is called. */
export interface KeptLease {
  readonly id: bigint;
  /** Whether it is no longer kept alive. */
  isLost(): boolean;
  stop(): void;
}

/** The leases of one store. */
export interface LeaseStore {
  grant(): Promise<KeptLease>;
  /** Succeeds if the lease is gone already. */
  revoke(id: bigint): Promise<void>;
  /** The lease that the marker key is on, 0 for none. */
  marked(): Promise<bigint>;
  isLeaseNotFound(error: unknown): boolean;
}

/**
 * The mirror's lease on one side. It holds the copies of the keys that have a lease on the other side, so
 * that no copy of a lock outlives the mirror. It is granted when it is first needed.
 *
 * Invariant: the marker key is on the same lease as the copies, and is deleted in the same revision. That
 * distinguishes the end of this lease from deletes by programs, also in the history of an earlier run.
 */
export class CopyLease implements AsyncDisposable {
  readonly #store: LeaseStore;
  #lease: KeptLease | undefined;

  constructor(store: LeaseStore) {
    this.#store = store;
  }

  /**
   * Calls `write` with the lease, and again with a new one if it has expired. Passes 0 if there is no lease
   * and none is needed; otherwise `write` must put the marker on it.
   */
  async use(isNeeded: boolean, write: (lease: bigint) => Promise<void>): Promise<void> {
    if (this.#lease?.isLost() === true) this.#drop();
    try {
      await write(await this.#id(isNeeded));
    } catch (error) {
      if (!this.#store.isLeaseNotFound(error)) throw error;
      this.#drop();
      await write(await this.#id(isNeeded));
    }
  }

  async #id(isNeeded: boolean): Promise<bigint> {
    if (this.#lease === undefined && isNeeded) {
      // The marker must not move away from a lease that still has copies.
      const previous = await this.#store.marked();
      if (previous !== 0n) await this.#store.revoke(previous);
      this.#lease = await this.#store.grant();
    }
    return this.#lease?.id ?? 0n;
  }

  #drop(): void {
    this.#lease?.stop();
    this.#lease = undefined;
  }

  /** Deletes the copies. If the store does not respond, they expire. */
  async [Symbol.asyncDispose](): Promise<void> {
    const lease = this.#lease;
    this.#drop();
    if (lease !== undefined) await this.#store.revoke(lease.id).catch(() => undefined);
  }
}
