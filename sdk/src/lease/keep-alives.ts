import { grpcServiceDefinition, type KeepAliveRequest, LeaseService } from "@quorate/proto";
import { bounds } from "../bounds.js";
import { sendUnary } from "../calls/unary-attempt.js";
import { Connections } from "../connection/connections.js";
import type { EndpointPool } from "../endpoints/endpoint-pool.js";
import { prefetchNames } from "../endpoints/name-resolver.js";
import { Closed, type QuorateError } from "../errors/quorate-error.js";
import type { CallFailure } from "../errors/wire-error.js";
import type { LeaseId } from "../kv/lease-id.js";
import type { BackoffOptions } from "../process/backoff.js";
import { LightAbortController } from "../process/light-abort-controller.js";
import { type BatchLimits, KeepAliveBatches, type RenewedLeases } from "./keep-alive-batches.js";
import { leaseId } from "./lease-calls.js";
import type { Renewal, Renewer, RenewOptions } from "./renewer.js";
import { Renewing } from "./renewing.js";

const { keepAlive } = grpcServiceDefinition(LeaseService);

/** The result of a keepalive: the TTLs in order, with 0 for a lease that does not exist, or the failure. */
export type StreamKeepAliveResult = readonly number[] | CallFailure;

/**
 * Sends a keepalive on the session's stream. Never rejects; without a response, it resolves when the stream
 * ends.
 */
export type SendOnStream = (leaseIds: readonly bigint[]) => Promise<StreamKeepAliveResult>;

/** The parts of the client's session that keepalives use. */
export interface RenewedSession {
  /** The session's stream, if it is connected to that endpoint and has few pending requests. */
  readonly idleStream: (endpoint: string) => SendOnStream | undefined;
  readonly secret: string;
}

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
  readonly #connections: Connections;
  readonly #session: Partial<RenewedSession>;
  readonly #batches = new KeepAliveBatches((endpoint, ids, limits) => this.send(endpoint, ids, limits));
  readonly #underWay = new Set<Renewing>();
  /** The endpoint that responded last. */
  #lastResponder: string | undefined;
  #attempts = new LightAbortController();
  #isClosed = false;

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
    this.#connections = new Connections(pool);
    this.#session = session;
    this.#backoff = backoff;
    this.#home = home;
  }

  renew(id: LeaseId, options: RenewOptions): Promise<Renewal> {
    if (this.#isClosed) return Promise.reject(new Closed("the client is closed"));
    return new Promise((resolve, reject) => {
      const renewing = new Renewing(options, {
        pool: this.#pool,
        backoff: this.#backoff,
        home: this.#home,
        preferred: this.#lastResponder,
        tryEndpoint: (endpoint, timeoutMs) =>
          this.#batches.tryEndpoint(endpoint, leaseId(id), { ...options, timeoutMs }),
        settled: (result) => {
          this.#underWay.delete(renewing);
          // Without a session, a hung node must not keep a finished process alive. But the dial of a failed
          // `keepLeaseAlive` may help the next, whose timeout can be shorter than a handshake.
          const keepsDials = result instanceof Error && !options.isLasting;
          if (this.#home === undefined && this.#underWay.size === 0 && !keepsDials) this.#cancelAttempts();
          if (result instanceof Error) reject(result);
          else resolve(result);
        },
      });
      this.#underWay.add(renewing);
      renewing.begin();
    });
  }

  /** Sends the pending keepalives to the node to which the session has just connected. */
  resume(): void {
    for (const renewing of this.#underWay) renewing.resume();
  }

  close(): void {
    this.#isClosed = true;
    this.#cancelAttempts();
    for (const renewing of [...this.#underWay]) renewing.settle(new Closed("the client is closed"));
    this.#connections.retire();
  }

  #cancelAttempts(): void {
    this.#attempts.abort();
    this.#attempts = new LightAbortController();
    this.#connections.retire(({ respondedAtMs }) => respondedAtMs === undefined);
  }

  /** Sends one keepalive request to one node. Never rejects. */
  async send(
    endpoint: string,
    ids: readonly bigint[],
    limits: BatchLimits,
  ): Promise<RenewedLeases | QuorateError> {
    if (this.#isClosed) return new Closed("the client is closed");
    const sentAtMs = performance.now();
    // The session's stream is much cheaper than a call, and needs no other connection.
    const response = await (this.#session.idleStream?.(endpoint)?.(ids) ?? this.#call(endpoint, ids, limits));
    if ("error" in response) return response.error;
    this.#pool.succeeded(endpoint);
    prefetchNames(this.#pool.endpoints);
    this.#lastResponder = endpoint;
    this.#connections.retire(
      ({ endpoint: other, respondedAtMs = sentAtMs }) =>
        (other !== endpoint && other !== this.#home?.()) || sentAtMs - respondedAtMs > bounds.moveRetryMs,
    );
    return { ttlsMs: response, sentAtMs };
  }

  /** The call runs until its timeout, since a late response still counts. */
  async #call(
    endpoint: string,
    ids: readonly bigint[],
    { timeoutMs, hedgeDelayMs }: BatchLimits,
  ): Promise<StreamKeepAliveResult> {
    const pool = this.#pool;
    const connection = this.#connections.get(endpoint, REDIAL_AFTER_HEDGE_DELAYS * hedgeDelayMs);
    const { signal } = this.#attempts;
    connection.hold();
    try {
      const error = await connection.dialled;
      if (error !== undefined || signal.aborted)
        return { error: error ?? new Closed("the client is closed"), fromServer: false };
      const request: KeepAliveRequest = { $typeName: "quorate.v1.KeepAliveRequest", leaseIds: [...ids] };
      const history = pool.history.id;
      const sent = {
        request,
        bytes: keepAlive.requestSerialize(request),
        sessionSecret: this.#session.secret,
      };
      connection.pendingSinceMs ??= performance.now();
      const { respondedAtMs } = connection;
      const attempt = await sendUnary(connection, { method: keepAlive, ...sent, timeoutMs, signal, history });
      // A slow dial collects several attempts. The first response cancels the others, which is no fault.
      const isSpare = signal.aborted && connection.respondedAtMs !== respondedAtMs;
      connection.responded();
      if (attempt.kind === "failed") {
        if (!(attempt.failure.fromServer || isSpare) || pool.needsRedial(endpoint, attempt.failure.error))
          connection.retire();
        return attempt.failure;
      }
      const mismatch = pool.history.mismatch(attempt.history, history, endpoint);
      return mismatch === undefined
        ? attempt.response.ttlsMs.map(Number)
        : { error: mismatch, fromServer: true };
    } finally {
      connection.release();
    }
  }
}
