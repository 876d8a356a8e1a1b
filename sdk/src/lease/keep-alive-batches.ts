import { QuorateError } from "../errors/quorate-error.js";
import type { Renewal } from "./renewer.js";

/** After a keepalive is sent to an endpoint, further ones are batched for this many milliseconds. */
const GATHER_MS = 10;
/** Maximum leases renewed by one call. Servers accept several times as many. */
const LEASES_MAX = 10_000;

/** The timeouts of a call and of its connection, in milliseconds. */
export interface BatchLimits {
  readonly timeoutMs: number;
  readonly hedgeDelayMs: number;
}

/** The result of a batched keepalive: its send time, and the TTL of each lease in request order. */
export interface RenewedLeases {
  readonly ttlsMs: readonly number[];
  readonly sentAtMs: number;
}

/** Sends one keepalive request for several leases. */
export type SendBatch = (
  endpoint: string,
  ids: readonly bigint[],
  limits: BatchLimits,
) => Promise<RenewedLeases | QuorateError>;

interface Waiting extends BatchLimits {
  readonly id: bigint;
  readonly resolve: (result: Renewal | QuorateError) => void;
}

/**
 * Batches keepalives sent to the same endpoint at about the same time, since one RPC per lease would
 * overwhelm a client with thousands of leases. An isolated keepalive is sent immediately, and none waits
 * longer than `GATHER_MS`.
 */
export class KeepAliveBatches {
  readonly #send: SendBatch;
  /** Queued keepalives by endpoint. An endpoint stays in the map for `GATHER_MS` after each request to it. */
  readonly #waiting = new Map<string, Waiting[]>();

  constructor(send: SendBatch) {
    this.#send = send;
  }

  /** Renews one lease at an endpoint. Never rejects. */
  tryEndpoint(endpoint: string, id: bigint, limits: BatchLimits): Promise<Renewal | QuorateError> {
    return new Promise((resolve) => {
      const request = { id, resolve, ...limits };
      const waiting = this.#waiting.get(endpoint);
      if (waiting === undefined) this.#begin(endpoint, [request]);
      else waiting.push(request);
    });
  }

  #begin(endpoint: string, batch: readonly Waiting[]): void {
    for (let at = 0; at < batch.length; at += LEASES_MAX) {
      void this.#renew(endpoint, batch.slice(at, at + LEASES_MAX));
    }
    const next: Waiting[] = [];
    this.#waiting.set(endpoint, next);
    setTimeout(() => {
      this.#waiting.delete(endpoint);
      if (next.length > 0) this.#begin(endpoint, next);
    }, GATHER_MS);
  }

  async #renew(endpoint: string, batch: readonly Waiting[]): Promise<void> {
    const limits = {
      timeoutMs: Math.max(...batch.map(({ timeoutMs }) => timeoutMs)),
      hedgeDelayMs: Math.min(...batch.map(({ hedgeDelayMs }) => hedgeDelayMs)),
    };
    const ids = batch.map(({ id }) => id);
    const renewed = await this.#send(endpoint, ids, limits);
    for (const [at, { resolve }] of batch.entries()) {
      if (renewed instanceof QuorateError) resolve(renewed);
      else resolve({ ttlMs: renewed.ttlsMs[at] ?? 0, sentAtMs: renewed.sentAtMs });
    }
  }
}
