import type { Written } from "#proto";
import {
  Lease,
  type LeaseGrantResponse,
  type LeaseKeepAliveRequest,
  type LeaseKeepAliveResponse,
  type LeaseLeasesResponse,
  LeaseLeasesResponseSchema,
  type LeaseRevokeResponse,
  type LeaseTimeToLiveResponse,
  LeaseTimeToLiveResponseSchema,
} from "#proto/etcd";
import { bounds } from "../../../bounds.ts";
import { operationCalls } from "../../../operations/calls.ts";
import { outcomeOf } from "../../../operations/errors.ts";
import type { KeptAlive } from "../../../operations/leases/keep-alive.ts";
import type { LeaseState } from "../../../operations/leases/lease-state.ts";
import type { LeasesPage } from "../../../operations/leases/leases-page.ts";
import type { Operations } from "../../../operations/operations.ts";
import type { Client } from "../../../operations/origin.ts";
import {
  type DoneResult,
  type GrantResult,
  type Key,
  type LeaseId,
  leaseIdField,
  leaseIdOf,
} from "../../../state-machine/index.ts";
import { apiBounds } from "../../bounds.ts";
import { Outflow } from "../../grpc/outflow.ts";
import { type EtcdError, etcdError } from "../errors.ts";
import type { Headers } from "../header.ts";
import { keyToEtcd } from "../keys.ts";
import type { LeaderLoss } from "../leader-loss.ts";
import { originOf, TTL_MAX } from "../limits.ts";
import {
  type EtcdStream,
  type StreamHandler,
  type StreamMethod,
  streaming,
  type UnaryMethod,
  unary,
} from "../method.ts";
import { numberOf } from "../numbers.ts";
import { type LongResponse, responseWith } from "../responses/long-response.ts";
import { toEtcdError } from "../serving.ts";
import { translated } from "../translated.ts";

const secondsOf = (ms: number): number => Math.floor(ms / 1_000);

/** The unary methods of etcd's Lease service. Shorter TTLs are raised to `ttlMin` seconds. */
export function leaseMethods(operations: Operations, headers: Headers, ttlMin: number): UnaryMethod[] {
  return [
    unary(
      Lease.method.leaseGrant,
      operationCalls.grant,
      async (request, client): Promise<Written<LeaseGrantResponse>> => {
        const grant = translated(operations, "grant", client, request, ({ TTL, ID }) => {
          const ttl = Math.max(ttlMin, numberOf(TTL));
          if (ttl > TTL_MAX) throw etcdError("leaseTtlTooLarge");
          return {
            kind: "grant",
            ttlMs: ttl * 1_000,
            lease: leaseIdOf(ID),
            session: false,
            isShared: true,
          } as const;
        });
        const { lease, ttlMs } = await outcomeOf<GrantResult>((done) =>
          operations.change(originOf(client), grant, done),
        );
        return {
          $typeName: "etcdserverpb.LeaseGrantResponse",
          header: headers.now(),
          ID: leaseIdField(lease),
          TTL: secondsOf(ttlMs),
          error: "",
        };
      },
    ),
    unary(
      Lease.method.leaseRevoke,
      operationCalls.revoke,
      async (request, client): Promise<Written<LeaseRevokeResponse>> => {
        const revoke = translated(operations, "revoke", client, request, ({ ID }) => {
          // Reject lease 0 here: the state machine uses a revoke of lease 0 as the marker that cancels a
          // session's pending write.
          if (ID === 0n) throw etcdError("leaseNotFound");
          return { kind: "revoke", lease: leaseIdOf(ID) } as const;
        });
        const { revision } = await outcomeOf<DoneResult>((done) =>
          operations.change(originOf(client), revoke, done),
        );
        return { $typeName: "etcdserverpb.LeaseRevokeResponse", header: headers.at(revision) };
      },
    ),
    unary(
      Lease.method.leaseTimeToLive,
      operationCalls.timeToLive,
      async (request, client): Promise<Written<LeaseTimeToLiveResponse> | LongResponse> => {
        const { lease, remainingMs, keys } = await stateOf(
          operations,
          client,
          leaseIdOf(request.ID),
          request.keys,
        );
        const head = {
          $typeName: "etcdserverpb.LeaseTimeToLiveResponse",
          header: headers.now(),
          ID: request.ID,
          TTL: lease === undefined ? -1 : secondsOf(remainingMs),
          grantedTTL: lease === undefined ? 0 : secondsOf(lease.ttlMs),
          keys: [],
        } as const;
        return responseWith<LeaseTimeToLiveResponse, Key>(
          LeaseTimeToLiveResponseSchema,
          { ...head, keys: [] },
          "keys",
          {
            items: keys,
            bytesOf: (key) => key.length,
            make: keyToEtcd,
          },
        );
      },
    ),
    unary(
      Lease.method.leaseLeases,
      operationCalls.leases,
      async (_request, client): Promise<Written<LeaseLeasesResponse> | LongResponse> => {
        const ids: LeaseId[] = [];
        for (let more = true; more;) {
          const page = await outcomeOf<LeasesPage>((done) =>
            operations.leases({ client }, ids.at(-1) ?? 0, apiBounds.listLeasesMax, done),
          );
          for (const { id } of page.leases) ids.push(id);
          more = page.more;
        }
        const head = { $typeName: "etcdserverpb.LeaseLeasesResponse", header: headers.now() } as const;
        return responseWith<LeaseLeasesResponse, LeaseId>(
          LeaseLeasesResponseSchema,
          { ...head, leases: [] },
          "leases",
          {
            items: ids,
            bytesOf: () => 0,
            make: (id) => ({ $typeName: "etcdserverpb.LeaseStatus", ID: leaseIdField(id) }),
          },
        );
      },
    ),
  ];
}

/** The state of a lease, with all its keys if requested. */
async function stateOf(
  operations: Operations,
  client: Client,
  lease: LeaseId,
  withKeys: boolean,
): Promise<Pick<LeaseState, "lease" | "remainingMs" | "keys">> {
  const keys: Key[] = [];
  for (;;) {
    const after = keys.at(-1) ?? "";
    const pageRequest = {
      kind: "timeToLive",
      lease,
      keys: withKeys ? { after, limit: bounds.listNodesMax } : undefined,
    } as const;
    const state = await outcomeOf<LeaseState>((done) => operations.timeToLive({ client }, pageRequest, done));
    for (const key of state.keys) keys.push(key);
    if (!state.more) return { ...state, keys };
  }
}

/** The LeaseKeepAlive stream. Each request gets a response, in request order. */
export function keepAliveMethod(
  operations: Operations,
  headers: Headers,
  leaderLoss: LeaderLoss,
): StreamMethod {
  return streaming(
    Lease.method.leaseKeepAlive,
    operationCalls.keepAlive,
    (stream) => new KeepAlives(stream, operations, headers, leaderLoss),
  );
}

/** Maximum number of pending requests per stream. */
const WAITING_MAX = 1_024;
/** Bytes of memory that an unsent response takes. */
const RESPONSE_BYTES = 256;

class KeepAlives implements StreamHandler<LeaseKeepAliveRequest> {
  readonly #stream: EtcdStream<Written<LeaseKeepAliveResponse>>;
  readonly #operations: Operations;
  readonly #headers: Headers;
  readonly #leaderLoss: LeaderLoss;
  readonly #outflow: Outflow<Written<LeaseKeepAliveResponse>>;
  readonly #waiting: bigint[] = [];
  #isRenewing = false;
  #isFinished = false;
  #isOver = false;

  constructor(
    stream: EtcdStream<Written<LeaseKeepAliveResponse>>,
    operations: Operations,
    headers: Headers,
    leaderLoss: LeaderLoss,
  ) {
    this.#stream = stream;
    this.#leaderLoss = leaderLoss;
    this.#outflow = new Outflow(stream, stream.client.limiter.unsentBytes, () => this.#renew());
    this.#operations = operations;
    this.#headers = headers;
  }

  request({ ID }: LeaseKeepAliveRequest): void {
    if (this.#isOver) return;
    this.#waiting.push(ID);
    if (this.#waiting.length >= WAITING_MAX) this.#stream.pause();
    this.#renew();
  }

  finished(): void {
    this.#isFinished = true;
    this.#renew();
  }

  closed(): void {
    this.#isOver = true;
    this.#outflow.close();
  }

  /** Renews all pending leases in one call: a busy client has hundreds on one stream. */
  #renew(): void {
    if (this.#isRenewing || this.#isOver || this.#outflow.blocked) return;
    const ids = this.#waiting.splice(0);
    if (ids.length === 0) {
      if (this.#isFinished) this.#end();
      return;
    }
    this.#isRenewing = true;
    const { client } = this.#stream;
    const attempt = (): Promise<KeptAlive> =>
      outcomeOf<KeptAlive>((done) => this.#operations.keepAlive({ client }, ids.map(leaseIdOf), done));
    this.#leaderLoss.retryOnLeaderLoss(client, attempt).then(
      (renewed) => {
        this.#isRenewing = false;
        if (this.#isOver) return;
        this.#respond(ids, renewed);
        // Resume reading requests only if the client is keeping up with the responses.
        if (!this.#outflow.blocked) this.#stream.resume();
        this.#renew();
      },
      (thrown: unknown) => void (this.#isOver || this.#end(toEtcdError(thrown))),
    );
  }

  #respond(ids: readonly bigint[], { ttlsMs }: KeptAlive): void {
    const header = this.#headers.now();
    for (const [at, ID] of ids.entries()) {
      const TTL = secondsOf(ttlsMs[at] ?? 0);
      this.#outflow.reserve(RESPONSE_BYTES);
      this.#outflow.write(
        { $typeName: "etcdserverpb.LeaseKeepAliveResponse", header, ID, TTL },
        RESPONSE_BYTES,
      );
    }
  }

  #end(error?: EtcdError): void {
    this.#isOver = true;
    this.#stream.end(error);
  }
}
