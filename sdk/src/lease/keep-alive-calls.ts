import {
  grpcServiceDefinition,
  type KeepAliveRequest,
  type KeepAliveResponse,
  LeaseService,
} from "@quorate/proto";
import { type AttemptParts, CallAttempts, type RenewalTraits } from "../calls/call-attempts.js";
import { sendUnary, type UnaryAttempt, type UnaryRequest } from "../calls/unary-attempt.js";
import type { Connection } from "../connection/connection.js";
import type { Connections } from "../connection/connections.js";
import { traffic } from "../connection/traffic.js";
import { closedError } from "../endpoints/channel.js";
import type { BackoffOptions } from "../process/backoff.js";
import { KeepAliveBatches } from "./keep-alive-batches.js";
import type { Renewal } from "./renewer.js";

const { keepAlive: method } = grpcServiceDefinition(LeaseService);

/** One lease's attempt on one connection. */
interface Attempt {
  readonly unary: UnaryRequest<KeepAliveRequest, KeepAliveResponse>;
  readonly resolve: (result: UnaryAttempt<KeepAliveResponse>) => void;
  isCancelled: boolean;
  /** Set once the attempt has been sent. */
  onCancel?: () => void;
}

/**
 * Renews leases by unary calls. Each renewal searches for a node like any other call, and the attempts on one
 * connection are sent together.
 */
export class KeepAliveCalls {
  readonly #parts: AttemptParts;
  readonly #sessionSecret: string | undefined;
  readonly #batches = new WeakMap<Connection, KeepAliveBatches<Attempt>>();
  /** When the request of each response was sent. */
  readonly #sentAtMs = new WeakMap<KeepAliveResponse, number>();

  constructor(connections: Connections, backoff: BackoffOptions, sessionSecret: string | undefined) {
    let preferred: string | undefined;
    const served = (endpoint: string): void => {
      preferred = endpoint;
    };
    this.#parts = { connections, backoff, order: () => ({ preferred }), served };
    this.#sessionSecret = sessionSecret;
  }

  /** Tries until a node renews the lease, all nodes reject the client, or `signal` is aborted. */
  async renew(id: bigint, renewal: RenewalTraits, signal: AbortSignal): Promise<Renewal> {
    const startedAtMs = performance.now();
    const call = {
      method,
      request: requestFor([id]),
      mutation: false,
      sessionSecret: this.#sessionSecret,
      traffic: traffic.renewals,
      renewal,
      send: this.#add,
    };
    const options = { signal, timeoutMs: Number.POSITIVE_INFINITY };
    const response = await new CallAttempts(this.#parts, call, options, undefined).run();
    return { ttlMs: Number(response.ttlsMs[0] ?? 0), sentAtMs: this.#sentAtMs.get(response) ?? startedAtMs };
  }

  readonly #add: typeof sendUnary<KeepAliveRequest, KeepAliveResponse> = (connection, unary) =>
    new Promise((resolve) => {
      const attempt: Attempt = { unary, resolve, isCancelled: false };
      unary.onStart?.(() => {
        attempt.isCancelled = true;
        attempt.onCancel?.();
        resolve(unsent(connection));
      });
      const batches =
        this.#batches.get(connection) ?? new KeepAliveBatches((all) => void this.#send(connection, all));
      this.#batches.set(connection, batches);
      batches.add(attempt);
    });

  async #send(connection: Connection, gathered: readonly Attempt[]): Promise<void> {
    const batch = gathered.filter(({ isCancelled }) => !isCancelled);
    const last = batch.at(-1);
    if (last === undefined) return;
    const request = requestFor(batch.flatMap(({ unary }) => unary.request.leaseIds));
    // The request is cancelled with the last of its attempts.
    const onStart = (cancel: () => void): void => {
      let wanted = batch.length;
      for (const attempt of batch) attempt.onCancel = () => --wanted === 0 && cancel();
    };
    const unary = {
      ...last.unary,
      request,
      bytes: method.requestSerialize(request),
      signal: undefined,
      onStart,
    };
    const sentAtMs = performance.now();
    const result = connection.isReady ? await sendUnary(connection, unary) : unsent(connection);
    for (const [at, { resolve }] of batch.entries()) {
      if (result.kind === "failed") resolve(result);
      else {
        const response = { ...result.response, ttlsMs: result.response.ttlsMs.slice(at, at + 1) };
        this.#sentAtMs.set(response, sentAtMs);
        resolve({ ...result, response });
      }
    }
  }
}

function requestFor(leaseIds: bigint[]): KeepAliveRequest {
  return { $typeName: "quorate.v1.KeepAliveRequest", leaseIds };
}

function unsent({ endpoint }: Connection): UnaryAttempt<KeepAliveResponse> {
  return { kind: "failed", failure: { error: closedError(endpoint), fromServer: false } };
}
