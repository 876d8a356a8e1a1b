import {
  grpcServiceDefinition,
  type KeepAliveRequest,
  type KeepAliveResponse,
  LeaseService,
} from "@quorate/proto";
import { type AttemptParts, CallAttempts, type RenewalTraits } from "../calls/call-attempts.js";
import { sendUnary } from "../calls/unary-attempt.js";
import type { Connections } from "../connection/connections.js";
import { FEW_REQUESTS, traffic } from "../connection/traffic.js";
import type { QuorateError } from "../errors/quorate-error.js";
import type { BackoffOptions } from "../process/backoff.js";
import { LightAbortController } from "../process/light-abort-controller.js";
import { KeepAliveBatches, LEASES_MAX } from "./keep-alive-batches.js";
import type { Renewal } from "./renewer.js";

const { keepAlive: method } = grpcServiceDefinition(LeaseService);

/** The renewal of one lease by a call. */
export interface CalledRenewal extends RenewalTraits {
  /** Called when a node has responded for the lease, or all nodes have rejected the client. */
  readonly onResult: (result: Renewal | QuorateError) => void;
}

interface Member {
  readonly id: bigint;
  readonly renewal: CalledRenewal;
  /** Removes the lease from where it waits. */
  leave: () => void;
}

/**
 * Renews leases by unary calls. A batch of leases is one call, which searches for a node like any other.
 *
 * Invariant: at most `FEW_REQUESTS` calls of similar urgency run, so an outage costs no more with thousands
 * of leases. Further leases are sent together as soon as one of the calls has ended.
 */
export class KeepAliveCalls {
  readonly #parts: AttemptParts;
  readonly #sessionSecret: string | undefined;
  readonly #waiting = new Set<Member>();
  readonly #batches = new KeepAliveBatches<Member>(() => this.#startCalls());
  readonly #running = new Set<RenewalTraits>();

  constructor(connections: Connections, backoff: BackoffOptions, sessionSecret: string | undefined) {
    let preferred: string | undefined;
    const served = (endpoint: string): void => {
      preferred = endpoint;
    };
    this.#parts = { connections, backoff, order: () => ({ preferred }), served };
    this.#sessionSecret = sessionSecret;
  }

  /** Tries until there is a result, or the returned function is called. */
  renew(id: bigint, renewal: CalledRenewal): () => void {
    const member: Member = { id, renewal, leave: () => this.#waiting.delete(member) };
    this.#waiting.add(member);
    this.#batches.add(member);
    return () => member.leave();
  }

  #startCalls(): void {
    while (this.#waiting.size > 0) {
      const members = new Set([...this.#waiting].slice(0, LEASES_MAX));
      const traits = traitsOf(members);
      // A short lease must not wait for calls that leave a hung node much later than it would.
      const urgent = [...this.#running].filter(({ hedgeDelayMs }) => hedgeDelayMs < 2 * traits.hedgeDelayMs);
      if (urgent.length >= FEW_REQUESTS) return;
      for (const member of members) member.leave();
      this.#running.add(traits);
      void this.#call(members, traits).then(() => {
        const wasFull = this.#running.size >= FEW_REQUESTS;
        this.#running.delete(traits);
        if (wasFull) this.#startCalls();
      });
    }
  }

  async #call(members: Set<Member>, traits: RenewalTraits): Promise<void> {
    const abort = new LightAbortController();
    for (const member of members) {
      member.leave = () => {
        members.delete(member);
        if (members.size === 0) abort.abort();
      };
    }
    const requests = new Map<KeepAliveResponse, { readonly sent: Member[]; readonly sentAtMs: number }>();
    // Each attempt renews only the leases that are still wanted.
    const send: typeof sendUnary<KeepAliveRequest, KeepAliveResponse> = async (connection, unary) => {
      const sent = [...members];
      const request = requestFor(sent);
      const sentAtMs = performance.now();
      const attempt = await sendUnary(connection, {
        ...unary,
        request,
        bytes: method.requestSerialize(request),
      });
      if (attempt.kind === "answered") requests.set(attempt.response, { sent, sentAtMs });
      return attempt;
    };
    const call = {
      method,
      request: requestFor([]),
      mutation: false,
      sessionSecret: this.#sessionSecret,
      traffic: traffic.renewals,
      renewal: traits,
      send,
    };
    const options = { signal: abort.signal, timeoutMs: Number.POSITIVE_INFINITY };
    await new CallAttempts(this.#parts, call, options, undefined).run().then(
      (response) => {
        const { sent = [], sentAtMs = 0 } = requests.get(response) ?? {};
        for (const [at, { renewal }] of sent.entries())
          renewal.onResult({ ttlMs: Number(response.ttlsMs[at] ?? 0), sentAtMs });
      },
      (error: QuorateError) => {
        for (const { renewal } of members) renewal.onResult(error);
      },
    );
  }
}

function requestFor(members: readonly Member[]): KeepAliveRequest {
  return { $typeName: "quorate.v1.KeepAliveRequest", leaseIds: members.map(({ id }) => id) };
}

/** A batch is as urgent as its most urgent lease. */
function traitsOf(members: ReadonlySet<Member>): RenewalTraits {
  const renewals = [...members].map(({ renewal }) => renewal);
  return {
    hedgeDelayMs: Math.min(...renewals.map(({ hedgeDelayMs }) => hedgeDelayMs)),
    isLasting: renewals.some(({ isLasting }) => isLasting),
    onError: (error) => {
      for (const { renewal } of members) renewal.onError(error);
    },
  };
}
