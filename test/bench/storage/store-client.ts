import { once } from "node:events";
import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { grpcServiceDefinition } from "#proto";
import {
  CompactionRequestSchema,
  KV,
  Lease,
  LeaseGrantRequestSchema,
  LeaseKeepAliveRequestSchema,
  Maintenance,
  PutRequestSchema,
  RangeRequestSchema,
  type RangeResponse,
  StatusRequestSchema,
  TxnRequestSchema,
} from "#proto/etcd";
import { GrpcClient } from "../load/grpc-client.ts";

const kv = grpcServiceDefinition(KV);
const leases = grpcServiceDefinition(Lease);
const maintenance = grpcServiceDefinition(Maintenance);
/** Request timeout, so that a hung server does not hang the benchmark. */
const REQUEST_TIMEOUT_MS = 120_000;
const LEASE_TTL_SECONDS = 600n;

/** A single-connection client of the etcd API, used to benchmark both systems. */
export class StoreClient implements Disposable {
  readonly #grpc: GrpcClient;

  constructor(endpoint: string) {
    this.#grpc = new GrpcClient(endpoint);
  }

  /** Puts a key and returns the new revision. */
  async put(key: string, value: Uint8Array, timeoutMs = REQUEST_TIMEOUT_MS): Promise<bigint> {
    const request = create(PutRequestSchema, { key: Buffer.from(key), value });
    return (await this.#grpc.call(kv.put, request, timeoutMs)).header?.revision ?? 0n;
  }

  /** Puts the keys in one transaction. */
  async putAll(pairs: readonly (readonly [key: string, value: Uint8Array])[]): Promise<void> {
    const success = pairs.map(([key, value]) => ({
      request: { case: "requestPut" as const, value: { key: Buffer.from(key), value } },
    }));
    await this.#grpc.call(kv.txn, create(TxnRequestSchema, { success }), REQUEST_TIMEOUT_MS);
  }

  range(key: string, more: MessageInitShape<typeof RangeRequestSchema> = {}): Promise<RangeResponse> {
    const request = { ...create(RangeRequestSchema, more), key: Buffer.from(key) };
    return this.#grpc.call(kv.range, request, REQUEST_TIMEOUT_MS);
  }

  async compact(revision: bigint): Promise<void> {
    await this.#grpc
      .call(kv.compact, create(CompactionRequestSchema, { revision, physical: true }), REQUEST_TIMEOUT_MS)
      .catch((error: unknown) => {
        // Quorate's auto-compaction may already have passed this revision.
        if (!String(error).includes("has been compacted")) throw error;
      });
  }

  async grant(): Promise<bigint> {
    const request = create(LeaseGrantRequestSchema, { TTL: LEASE_TTL_SECONDS });
    return (await this.#grpc.call(leases.leaseGrant, request, REQUEST_TIMEOUT_MS)).ID;
  }

  async keepAlive(lease: bigint): Promise<void> {
    const stream = this.#grpc.stream(leases.leaseKeepAlive).on("error", () => undefined);
    stream.write(create(LeaseKeepAliveRequestSchema, { ID: lease }));
    await once(stream, "data", { signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) });
    stream.end();
  }

  async leads(): Promise<boolean> {
    const { leader, header } = await this.#grpc.call(
      maintenance.status,
      create(StatusRequestSchema),
      REQUEST_TIMEOUT_MS,
    );
    return leader === header?.memberId;
  }

  [Symbol.dispose](): void {
    this.#grpc.close();
  }
}

/** Returns the duration of a call in milliseconds. */
export async function elapsedMs(call: () => Promise<unknown>): Promise<number> {
  const beganMs = performance.now();
  await call();
  return performance.now() - beganMs;
}
