import type { Connections } from "../connection/connections.ts";
import type { SessionSearch } from "../connection/session-search.ts";
import type { EndpointPool } from "../endpoints/endpoint-pool.ts";
import { prefetchNames } from "../endpoints/name-resolver.ts";
import { Closed } from "../errors/quorate-error.ts";
import type { CallFailure } from "../errors/wire-error.ts";
import type { LeaseId } from "../kv/lease-id.ts";
import type { BackoffOptions } from "../process/backoff.ts";
import { BatchTimer } from "./batch-timer.ts";
import { KeepAliveCalls, LEASES_MAX } from "./keep-alive-calls.ts";
import { leaseId } from "./lease-calls.ts";
import { PendingRenewal, type StreamRenewal } from "./pending-renewal.ts";
import type { Renewal, Renewer, RenewOptions } from "./renewer.ts";

/** The result of a keepalive: the TTLs in order, with 0 for a lease that does not exist, or the failure. */
export type StreamKeepAliveResult = readonly number[] | CallFailure;

/** The session's stream, as keepalives use it. */
export interface RenewalStream {
  isConnected(): boolean;
  /**
   * Sends a keepalive, or returns undefined if other data would delay it. Never rejects; without a response,
   * it resolves when the stream ends.
   */
  send(leaseIds: readonly bigint[]): Promise<StreamKeepAliveResult> | undefined;
}

interface Waiting {
  readonly id: bigint;
  readonly resolve: (result: StreamRenewal) => void;
}

/**
 * Renews a client's leases: on the session's stream, which is cheapest, or else by a call. Any node can
 * forward a keepalive to the leader.
 *
 * Invariant: a keepalive waits behind the client's other traffic for at most one hedge delay, plus the
 * fleet's pacing.
 *
 * A keepalive carries the client's history ID. Nodes with another ID are skipped, since the lease ID means
 * nothing there. If all nodes have another ID, the lease is gone.
 */
export class KeepAlives implements Renewer {
  readonly #pool: EndpointPool;
  readonly #sessionSearch: SessionSearch;
  readonly #backoff: BackoffOptions;
  readonly #stream: RenewalStream | undefined;
  readonly #calls: KeepAliveCalls;
  /** The keepalives that are about to be sent on the stream. */
  readonly #waiting: Waiting[] = [];
  readonly #batchTimer = new BatchTimer(() => {
    while (this.#waiting.length > 0) void this.#sendOnStream(this.#waiting.splice(0, LEASES_MAX));
  });
  readonly #pendingRenewals = new Set<PendingRenewal>();
  #isClosed = false;

  constructor(
    connections: Connections,
    backoff: BackoffOptions,
    sessionSecret?: string,
    stream?: RenewalStream,
  ) {
    this.#pool = connections.pool;
    this.#sessionSearch = connections.sessionSearch;
    this.#backoff = backoff;
    this.#stream = stream;
    this.#calls = new KeepAliveCalls(connections, backoff, sessionSecret);
  }

  renew(lease: LeaseId, options: RenewOptions): Promise<Renewal> {
    if (this.#isClosed) return Promise.reject(new Closed("the client is closed"));
    return new Promise((resolve, reject) => {
      const id = leaseId(lease);
      const pending = new PendingRenewal(options, {
        pacing: this.#pool.pacing,
        backoff: this.#backoff,
        sessionSearch: this.#sessionSearch,
        onStream: this.#stream && (() => this.#renewOnStream(id)),
        byCall: (renewal) => this.#calls.renew(id, renewal),
        settled: (result) => {
          this.#pendingRenewals.delete(pending);
          if (result instanceof Error) reject(result);
          else {
            if (this.#pendingRenewals.size === 0) prefetchNames(this.#pool.endpoints);
            resolve(result);
          }
        },
      });
      this.#pendingRenewals.add(pending);
      pending.begin();
    });
  }

  /** Sends the pending keepalives to the node to which the session has just connected. */
  resume(): void {
    for (const pending of this.#pendingRenewals) pending.resume();
  }

  close(): void {
    this.#isClosed = true;
    for (const pending of [...this.#pendingRenewals]) pending.settle(new Closed("the client is closed"));
  }

  #renewOnStream(id: bigint): Promise<StreamRenewal> {
    return new Promise((resolve) => {
      this.#waiting.push({ id, resolve });
      this.#batchTimer.request();
    });
  }

  async #sendOnStream(batch: readonly Waiting[]): Promise<void> {
    const sentAtMs = performance.now();
    const stream = this.#stream;
    const result = stream?.isConnected()
      ? ((await stream.send(batch.map(({ id }) => id))) ?? "busy")
      : "disconnected";
    for (const [at, { resolve }] of batch.entries()) {
      if (typeof result === "string") resolve(result);
      else resolve("error" in result ? result.error : { ttlMs: result[at] ?? 0, sentAtMs });
    }
  }
}
