import type { EndpointPool } from "../endpoints/endpoint-pool.js";
import { prefetchNames } from "../endpoints/name-resolver.js";
import { Closed, type QuorateError } from "../errors/quorate-error.js";
import type { LeaseId } from "../kv/lease-id.js";
import type { BackoffOptions } from "../process/backoff.js";
import { type BatchLimits, KeepAliveBatches, type RenewedLeases } from "./keep-alive-batches.js";
import { KeepAliveConnections, type RenewedSession } from "./keep-alive-connections.js";
import { leaseId } from "./lease-calls.js";
import type { Renewal, Renewer, RenewOptions } from "./renewer.js";
import { Renewing } from "./renewing.js";

/**
 * Keepalives switch to a new connection once the current one has not responded for this multiple of
 * `hedgeDelayMs`, the wait before also trying another node.
 */
const REDIAL_AFTER_HEDGE_DELAYS = 2;

/**
 * Sends keepalives ahead of all other client traffic: first to the session's node and then to one more node
 * after each hedge delay. Any node can forward them to the leader.
 *
 * Invariant: a keepalive never queues behind the client's operations, and is sent to the n-th best endpoint
 * within n - 1 hedge delays plus the fleet's pacing.
 *
 * A keepalive carries the client's history ID. Nodes with another ID are skipped, since the lease ID means
 * nothing there. If all nodes have another ID, the lease is gone.
 *
 * While no node responds, the cost is at most one call per hedge delay, and one connection per endpoint
 * in twice that time.
 */
export class KeepAlives implements Renewer {
  readonly #pool: EndpointPool;
  readonly #backoff: BackoffOptions;
  readonly #home: (() => string | undefined) | undefined;
  readonly #connections: KeepAliveConnections;
  readonly #batches = new KeepAliveBatches((endpoint, ids, limits) =>
    this.#tryEndpoint(endpoint, ids, limits),
  );
  readonly #underWay = new Set<Renewing>();
  /** The endpoint that responded last. */
  #answered: string | undefined;
  #closed = false;

  /**
   * `home` returns the endpoint of the client's session, or undefined while it reconnects. Without `home`,
   * the endpoint that responded last is tried first.
   */
  constructor(
    pool: EndpointPool,
    backoff: BackoffOptions,
    home?: () => string | undefined,
    session: Partial<RenewedSession> = {},
  ) {
    this.#pool = pool;
    this.#connections = new KeepAliveConnections(pool.security, session);
    this.#backoff = backoff;
    this.#home = home;
  }

  renew(id: LeaseId, options: RenewOptions): Promise<Renewal> {
    return new Promise((resolve, reject) => {
      if (this.#closed) {
        reject(new Closed("the client is closed"));
        return;
      }
      const renewing = new Renewing(
        {
          pool: this.#pool,
          backoff: this.#backoff,
          home: this.#home,
          preferred: this.#answered,
          tryEndpoint: (endpoint, timeoutMs) =>
            this.#batches.tryEndpoint(endpoint, leaseId(id), { ...options, timeoutMs }),
          settled: (settle) => {
            this.#underWay.delete(renewing);
            settle();
          },
        },
        options,
        resolve,
        reject,
      );
      this.#underWay.add(renewing);
      renewing.begin();
    });
  }

  /** Sends the pending keepalives to the node to which the session has just connected. */
  resume(): void {
    for (const renewing of this.#underWay) renewing.resume();
  }

  close(): void {
    this.#closed = true;
    for (const renewing of [...this.#underWay]) renewing.fail(new Closed("the client is closed"));
    this.#connections.close();
  }

  async #tryEndpoint(
    endpoint: string,
    ids: readonly bigint[],
    { timeoutMs, hedgeDelayMs }: BatchLimits,
  ): Promise<RenewedLeases | QuorateError> {
    const sentAtMs = performance.now();
    const freshAfterMs = REDIAL_AFTER_HEDGE_DELAYS * hedgeDelayMs;
    const { history } = this.#pool;
    const named = history.named(undefined);
    const answer = await this.#connections.send(endpoint, ids, named, timeoutMs, freshAfterMs);
    if (answer.kind === "answered") {
      this.#pool.succeeded(endpoint);
      const mismatch = history.mismatch(answer.history, named, endpoint);
      if (mismatch !== undefined) return mismatch;
      prefetchNames(this.#pool.endpoints);
      this.#answered = endpoint;
      this.#connections.keepOnly([endpoint, this.#home?.()]);
      return { ttlsMs: answer.ttlsMs, sentAtMs };
    }
    const { error, fromServer } = answer.failure;
    if (this.#pool.needsRedial(endpoint, error)) this.#connections.retire(endpoint);
    if (fromServer) this.#pool.succeeded(endpoint);
    else if (error.code === "UNAVAILABLE" && !this.#closed) this.#pool.failed(endpoint, performance.now());
    return error;
  }
}
