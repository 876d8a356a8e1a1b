/** How long copies of leased keys survive after the mirror is killed or disconnected, in milliseconds. */
export const COPY_LEASE_TTL_MS = 15_000;

/** A lease that is kept alive until `stop` is called. */
export interface KeptLease {
  readonly id: bigint;
  /** Whether renewal of the lease has stopped. */
  isLost(): boolean;
  stop(): void;
}

/** The leases of one store. */
export interface LeaseStore {
  grant(): Promise<KeptLease>;
  /** Succeeds if the lease is gone already. */
  revoke(id: bigint): Promise<void>;
  /** Returns the ID of the lease attached to the marker key (see `CopyLease`); 0 for none. */
  marked(): Promise<bigint>;
  isLeaseNotFound(error: unknown): boolean;
}

/**
 * The mirror's lease in one of the two stores, granted on first use. Copies of the other store's leased keys
 * are attached to it, so that no copy of a lock outlives the mirror.
 *
 * Invariant: a marker key is attached to the same lease, and so is deleted in the same revision as the
 * copies. This distinguishes lease expiry from deletes by applications, even in the history of an earlier
 * run.
 */
export class CopyLease implements AsyncDisposable {
  readonly #store: LeaseStore;
  #lease: KeptLease | undefined;

  constructor(store: LeaseStore) {
    this.#store = store;
  }

  /**
   * Calls `write` with the lease ID, and retries with a new lease if it has expired. The ID is 0 if no lease
   * exists or is needed. For any other ID, `write` must attach the marker key to the lease.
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
      // Revoke the previous lease first, so that its copies are deleted together with the marker key.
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

  /** Deletes the copied keys. If the store is unreachable, they expire with the lease. */
  async [Symbol.asyncDispose](): Promise<void> {
    const lease = this.#lease;
    this.#drop();
    if (lease !== undefined) await this.#store.revoke(lease.id).catch(() => undefined);
  }
}
