import { type Client, type ClientDuplexStream, Metadata, type ServiceError, status } from "@grpc/grpc-js";
import {
  Auth,
  etcdServiceDefinition,
  type GrpcMethod,
  type KeyValue,
  KV,
  Lease,
  type RangeRequest,
  RangeRequest_SortOrder as SortOrder,
  RangeRequest_SortTarget as SortTarget,
  type TxnRequest,
  type TxnResponse,
  Watch,
  type WatchRequest,
  type WatchResponse,
} from "@quorate/proto/etcd";
import { CommandFailure } from "../../errors/command-failure.js";
import { exitCode } from "../../errors/exit-code.js";
import { clientOf, reasonIn } from "./etcd-channel.js";
import type { EtcdAccess } from "./etcd-options.js";
import { type KeyRange, keyAfter } from "./key-range.js";

const kv = etcdServiceDefinition(KV);
const { leaseGrant, leaseKeepAlive, leaseRevoke, leaseTimeToLive } = etcdServiceDefinition(Lease);
const { authenticate } = etcdServiceDefinition(Auth);
const { watch } = etcdServiceDefinition(Watch);

/** Milliseconds for which a request is made again while no node of etcd answers. */
const PATIENCE_MS = 30_000;
/** Milliseconds between two attempts. */
const PAUSE_MS = 250;
/**
 * Bytes that a page should have, and entries that it may have. The first one is small, since their size is
 * unknown.
 */
const PAGE_BYTES = 2_097_152;
const PAGE_ENTRIES_MAX = 2_000;
const FIRST_PAGE_ENTRIES = 16;

/** Some keys in their order, and the revision that they were read at. */
export interface Page {
  readonly entries: readonly KeyValue[];
  readonly revision: number;
  /** Whether others follow. */
  readonly more: boolean;
}

/** A method, whatever its request is. */
interface Method<Response> extends Pick<GrpcMethod, "path"> {
  readonly requestSerialize: (request: never) => Buffer;
  readonly responseDeserialize: (bytes: Buffer) => Response;
}

export type WatchStream = ClientDuplexStream<WatchRequest, WatchResponse>;

const isAway = ({ code }: Pick<ServiceError, "code">): boolean =>
  code === status.UNAVAILABLE || code === status.DEADLINE_EXCEEDED;

/** Speaks with a cluster of etcd, by whichever of its nodes answers. */
export class EtcdClient implements Disposable {
  readonly #access: EtcdAccess;
  readonly #timeoutMs: number;
  readonly #clients: readonly Client[];
  #at = 0;
  #token = "";
  #hasAnswered = false;
  /** Identifies the cluster, once {@link revision} was asked for. */
  clusterId = "";

  /** `timeoutMs`: how long one node may take to answer. */
  constructor(access: EtcdAccess, timeoutMs: number) {
    this.#access = access;
    this.#timeoutMs = timeoutMs;
    this.#clients = access.endpoints.map((endpoint) => clientOf(endpoint, access.tls));
  }

  /** The present revision. */
  async revision({ key, end }: KeyRange): Promise<number> {
    const { header } = await this.#call(kv.range, {
      ...wholeRange({ key, end }),
      limit: 1n,
      countOnly: true,
    });
    this.clusterId = String(header?.clusterId ?? 0n);
    return Number(header?.revision ?? 0n);
  }

  /** The entry of a key. */
  async entryOf(key: KeyRange): Promise<KeyValue | undefined> {
    return (await this.#call(kv.range, wholeRange(key))).kvs[0];
  }

  /** Reads a range in pages: as of `revision` or, without one, each page as of when it is read. */
  async *pages({ key, end }: KeyRange, revision = 0): AsyncGenerator<Page, void, undefined> {
    let from = key;
    let limit = FIRST_PAGE_ENTRIES;
    for (let more = true; more; ) {
      const request = { ...wholeRange({ key: from, end }), limit: BigInt(limit), revision: BigInt(revision) };
      const { kvs, header, more: hasMore } = await this.#call(kv.range, request);
      more = hasMore;
      yield { entries: kvs, revision: revision || Number(header?.revision), more };
      const last = kvs.at(-1);
      if (last === undefined) return;
      from = keyAfter(last.key);
      const bytes = kvs.reduce((sum, entry) => sum + entry.key.length + entry.value.length, 0);
      limit = Math.max(1, Math.min(PAGE_ENTRIES_MAX, Math.floor((PAGE_BYTES * kvs.length) / (bytes + 1))));
    }
  }

  /** The time to live that a lease was granted, in seconds; 0 if it is gone. */
  async grantedTtl(id: bigint): Promise<number> {
    const $typeName = "etcdserverpb.LeaseTimeToLiveRequest";
    return Number((await this.#call(leaseTimeToLive, { $typeName, ID: id, keys: false })).grantedTTL);
  }

  /** Returns the id of a new lease. */
  async grantLease(ttlSeconds: number): Promise<bigint> {
    const $typeName = "etcdserverpb.LeaseGrantRequest";
    return (await this.#call(leaseGrant, { $typeName, ID: 0n, TTL: BigInt(ttlSeconds) })).ID;
  }

  /** Renews a lease once, on a stream of its own. */
  async keepAlive(id: bigint): Promise<void> {
    await this.#call(leaseKeepAlive, { $typeName: "etcdserverpb.LeaseKeepAliveRequest", ID: id });
  }

  async revokeLease(id: bigint): Promise<void> {
    await this.#call(leaseRevoke, { $typeName: "etcdserverpb.LeaseRevokeRequest", ID: id });
  }

  /** May be made twice, if the first answer is lost. */
  async txn(request: TxnRequest): Promise<TxnResponse> {
    return await this.#call(kv.txn, request);
  }

  /** Opens a stream for watches at the node that answered last. */
  async watch(): Promise<WatchStream> {
    if (this.#token === "") await this.#login();
    const { path, requestSerialize, responseDeserialize } = watch;
    const client = this.#clients[this.#at] as Client;
    return client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize, this.#metadata());
  }

  /**
   * Waits before another attempt, at another node.
   * @throws CommandFailure if the error is no passing one.
   */
  async otherNode(error: unknown, sinceMs: number): Promise<void> {
    const failure = error as ServiceError;
    // Whoever mistyped an address wants to know soon.
    const patienceMs = this.#hasAnswered ? PATIENCE_MS : this.#timeoutMs;
    const needsLogin = isInvalidToken(failure) && this.#access.user !== undefined;
    // The next attempt logs in.
    if (needsLogin) this.#token = "";
    if (!(needsLogin || isAway(failure)) || performance.now() - sinceMs > patienceMs)
      throw this.#failure(failure);
    this.#at = (this.#at + 1) % this.#clients.length;
    await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
  }

  [Symbol.dispose](): void {
    for (const client of this.#clients) client.close();
  }

  async #call<Request extends object, Response>(
    method: Method<Response>,
    request: Request,
  ): Promise<Response> {
    for (const sinceMs = performance.now(); ; ) {
      try {
        if (this.#token === "" && this.#access.user !== undefined) await this.#login();
        const answer = await this.#ask(method, request);
        this.#hasAnswered = true;
        return answer;
      } catch (error) {
        await this.otherNode(error, sinceMs);
      }
    }
  }

  async #ask<Request extends object, Response>(
    { path, requestSerialize, responseDeserialize }: Method<Response>,
    request: Request,
  ): Promise<Response> {
    const client = this.#clients[this.#at] as Client;
    const deadline = Date.now() + this.#timeoutMs;
    return await new Promise((resolve, reject) => {
      const done = (error: ServiceError | null, answer?: Response): void =>
        answer === undefined ? reject(error) : resolve(answer);
      const serialize = requestSerialize as (request: Request) => Buffer;
      client.makeUnaryRequest(
        path,
        serialize,
        responseDeserialize,
        request,
        this.#metadata(),
        { deadline },
        done,
      );
    });
  }

  async #login(): Promise<void> {
    const { user } = this.#access;
    if (user === undefined) return;
    this.#token = "";
    const request = { $typeName: "etcdserverpb.AuthenticateRequest", ...user } as const;
    try {
      this.#token = (await this.#ask(authenticate, request)).token;
    } catch (error) {
      // Then etcd lets everybody in.
      if (!/authentication is not enabled/.test(String(error))) throw error;
    }
  }

  #metadata(): Metadata {
    const metadata = new Metadata();
    if (this.#token !== "") metadata.set("token", this.#token);
    return metadata;
  }

  #failure(error: ServiceError): CommandFailure {
    const where = this.#access.endpoints.join(",");
    const message = error.details || error.message;
    if (isAway(error)) {
      return new CommandFailure(exitCode.unavailable, `no etcd answers at ${where}: ${reasonIn(message)}`, {
        cause: error,
      });
    }
    const isRefused = [status.PERMISSION_DENIED, status.UNAUTHENTICATED].includes(error.code);
    const isUnknown = /user name is empty|authentication failed/.test(message);
    const advice =
      isRefused || isUnknown ? "; ETCDCTL_USER names a user of etcd who may read these keys" : "";
    const code = isRefused || isUnknown ? exitCode.notAllowed : exitCode.failed;
    return new CommandFailure(code, `etcd at ${where} refused: ${message}${advice}`, { cause: error });
  }
}

/** Whether etcd refused a token, as it does one that has expired. */
export function isInvalidToken({ details }: Pick<ServiceError, "details">): boolean {
  return /invalid auth token/.test(details ?? "");
}

/** Asks for all of a range. */
export function wholeRange({ key, end }: KeyRange): RangeRequest {
  return {
    $typeName: "etcdserverpb.RangeRequest",
    key,
    rangeEnd: end,
    limit: 0n,
    revision: 0n,
    sortOrder: SortOrder.NONE,
    sortTarget: SortTarget.KEY,
    serializable: false,
    keysOnly: false,
    countOnly: false,
    minModRevision: 0n,
    maxModRevision: 0n,
    minCreateRevision: 0n,
    maxCreateRevision: 0n,
  };
}
