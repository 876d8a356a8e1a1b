import type { ClientDuplexStream } from "@grpc/grpc-js";
import {
  etcdServiceDefinition,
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
} from "#proto/etcd";
import type { LeaseId } from "#sdk";
import { EtcdConnection } from "./etcd-connection.ts";
import type { EtcdAccess } from "./etcd-options.ts";
import { type KeyRange, keyAfter, single } from "./key-range.ts";

const kv = etcdServiceDefinition(KV);
const { leaseGrant, leaseKeepAlive, leaseLeases, leaseRevoke, leaseTimeToLive } =
  etcdServiceDefinition(Lease);
const { watch } = etcdServiceDefinition(Watch);

/**
 * The target size of a page in bytes, and its entry limits. The first page is small, since entry sizes are
 * not yet known.
 */
const PAGE_BYTES = 2_097_152;
const PAGE_ENTRIES_MAX = 1_000;
const FIRST_PAGE_ENTRIES = 16;

/** A page of sorted keys, and the revision at which they were read. */
export interface Page {
  readonly entries: readonly KeyValue[];
  readonly revision: number;
  /** Whether more keys follow. */
  readonly more: boolean;
}

/** A lease in etcd. */
export interface EtcdLease {
  readonly ttlMs: number;
  /** When the lease expires unless renewed, on the `performance.now()` clock. */
  readonly deadlineMs: number;
}

export type WatchStream = ClientDuplexStream<WatchRequest, WatchResponse>;

/** A client for an etcd cluster. */
export class EtcdClient implements Disposable {
  readonly connection: EtcdConnection;
  /** The etcd cluster ID. Empty until {@link revision} has been called. */
  clusterId = "";

  /** `timeoutMs`: how long one member may take to respond. */
  constructor(access: EtcdAccess, timeoutMs: number) {
    this.connection = new EtcdConnection(access, timeoutMs);
  }

  /** Returns etcd's current revision. The user must have read permission on `range`. */
  async revision(range: KeyRange): Promise<number> {
    const { header } = await this.connection.call(kv.range, revisionRequest(range));
    this.clusterId = String(header?.clusterId ?? 0n);
    return Number(header?.revision ?? 0n);
  }

  /** Reads a single key. */
  async entryOf(key: KeyRange): Promise<KeyValue | undefined> {
    return (await this.connection.call(kv.range, rangeRequest(key))).kvs[0];
  }

  /** Reads a range in pages at `revision`. If omitted, each page is read at the latest revision. */
  async *readPages({ key, end }: KeyRange, revision = 0): AsyncGenerator<Page, void, undefined> {
    let from = key;
    let limit = FIRST_PAGE_ENTRIES;
    for (let more = true; more;) {
      const request = {
        ...rangeRequest({ key: from, end }),
        limit: BigInt(limit),
        revision: BigInt(revision),
      };
      const { kvs, header, more: hasMore } = await this.connection.call(kv.range, request, smallerPage);
      more = hasMore;
      yield { entries: kvs, revision: revision || Number(header?.revision), more };
      const last = kvs.at(-1);
      if (last === undefined) return;
      from = keyAfter(last.key);
      const bytes = kvs.reduce((sum, entry) => sum + entry.key.length + entry.value.length, 0);
      limit = Math.max(1, Math.min(PAGE_ENTRIES_MAX, Math.floor((PAGE_BYTES * kvs.length) / (bytes + 1))));
    }
  }

  /** Undefined if the lease does not exist. */
  async lease(id: bigint): Promise<EtcdLease | undefined> {
    const request = { $typeName: "etcdserverpb.LeaseTimeToLiveRequest", ID: id, keys: false };
    const { TTL, grantedTTL } = await this.connection.call(leaseTimeToLive, request);
    if (grantedTTL <= 0n) return undefined;
    const ttlMs = Number(grantedTTL) * 1_000;
    // etcd rounds the remaining time down, and a lease must not end earlier than its holder expects.
    return { ttlMs, deadlineMs: performance.now() + Math.min(ttlMs, (Number(TTL) + 1) * 1_000) };
  }

  /** The ids of all leases. */
  async leases(): Promise<bigint[]> {
    const request = { $typeName: "etcdserverpb.LeaseLeasesRequest" };
    return (await this.connection.call(leaseLeases, request)).leases.map(({ ID }) => ID);
  }

  /** Returns the id of a new lease. */
  async grantLease(ttlSeconds: number): Promise<bigint> {
    const $typeName = "etcdserverpb.LeaseGrantRequest";
    return (await this.connection.call(leaseGrant, { $typeName, ID: 0n, TTL: BigInt(ttlSeconds) })).ID;
  }

  /** Sends a single keep-alive for a lease over a new stream. */
  async keepAlive(id: bigint): Promise<void> {
    await this.connection.call(leaseKeepAlive, { $typeName: "etcdserverpb.LeaseKeepAliveRequest", ID: id });
  }

  async revokeLease(id: bigint): Promise<void> {
    await this.connection.call(leaseRevoke, { $typeName: "etcdserverpb.LeaseRevokeRequest", ID: id });
  }

  /** The transaction may be applied twice if the first response is lost. */
  async txn(request: TxnRequest): Promise<TxnResponse> {
    return await this.connection.call(kv.txn, request);
  }

  /** Opens a watch stream for a range. The stream fails if the member becomes unavailable. */
  async watch(member: number, range: KeyRange): Promise<WatchStream> {
    return await this.connection.stream(member, watch, { method: kv.range, request: revisionRequest(range) });
  }

  [Symbol.dispose](): void {
    this.connection[Symbol.dispose]();
  }
}

/** Converts an etcd lease ID to the SDK's type. */
export function leaseIdOf(id: bigint): LeaseId {
  return id >= 0n && Number.isSafeInteger(Number(id)) ? Number(id) : `${id}`;
}

/**
 * Reduces the page size for a retry. The size is estimated from earlier values, so a page of larger values
 * can time out.
 */
function smallerPage(request: RangeRequest): RangeRequest {
  return { ...request, limit: request.limit / 16n + 1n };
}

/** Builds the cheapest linearizable read. It requests one key, because for a range etcd counts all keys. */
function revisionRequest({ key }: KeyRange): RangeRequest {
  return { ...rangeRequest(single(key)), countOnly: true };
}

/** Builds a request that reads the entire range. */
export function rangeRequest({ key, end }: KeyRange): RangeRequest {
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
