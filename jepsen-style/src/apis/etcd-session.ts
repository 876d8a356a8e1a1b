import { Lease } from "#proto/etcd";
import { EtcdError, ignoreCallError } from "./call-error.ts";
import { etcdStore } from "./etcd-store.ts";
import type { GrpcConnection } from "./grpc-connection.ts";
import type { Limits } from "./limits.ts";
import type { Store } from "./store.ts";

/** Keepalives per time to live. Each must be answered before the next is due. */
const KEEPALIVES_PER_TTL = 4;

/** A client of the etcd API, with one lease that it keeps alive for its locks and candidacies. */
export class EtcdSession {
  readonly connection: GrpcConnection;
  readonly store: Store;
  readonly #ttlMs: number;
  #current: { readonly lease: bigint; readonly timer: NodeJS.Timeout } | undefined;

  /** `ttlMs`: the time to live of its leases, in milliseconds. */
  constructor(connection: GrpcConnection, ttlMs: number) {
    this.connection = connection;
    this.store = etcdStore(connection);
    this.#ttlMs = ttlMs;
  }

  /**
   * Returns the session's lease. Grants a new one on first use, and whenever the previous one has expired or
   * was abandoned.
   */
  async lease(limits: Limits): Promise<bigint> {
    if (this.#current !== undefined) return this.#current.lease;
    const lease = await this.store.grantLease(this.#ttlMs, limits);
    const timer = setInterval(() => void this.#renew(lease), this.#keepAliveLimits.timeoutMs);
    this.#current = { lease, timer };
    return lease;
  }

  /** Stops using the lease and tries to revoke it. If that fails, the lease expires. */
  async abandonLease(): Promise<void> {
    if (this.#current === undefined) return;
    const request = { ID: this.#current.lease };
    this.#forget();
    await this.connection
      .call(Lease.method.leaseRevoke, request, this.#keepAliveLimits)
      .catch(ignoreCallError);
  }

  /** Abandons the lease and disconnects. */
  async close(): Promise<void> {
    await this.abandonLease();
    this.connection.close();
  }

  get #keepAliveLimits(): Limits {
    return { timeoutMs: this.#ttlMs / KEEPALIVES_PER_TTL };
  }

  async #renew(lease: bigint): Promise<void> {
    try {
      await this.store.renewLease(lease, this.#keepAliveLimits);
    } catch (error) {
      if (!(error instanceof EtcdError)) throw error;
      if (error.code === "NOT_FOUND" && this.#current?.lease === lease) this.#forget();
    }
  }

  #forget(): void {
    clearInterval(this.#current?.timer);
    this.#current = undefined;
  }
}
