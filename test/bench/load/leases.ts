import { create } from "@bufbuild/protobuf";
import {
  GrantRequestSchema,
  grpcServiceDefinition,
  KeepAliveRequestSchema,
  LeaseService,
} from "@quorate/proto";
import type { GrpcClient } from "./grpc-client.js";
import { forEach } from "./loop.js";

/** First lease ID, chosen to avoid collisions with server-generated IDs. */
const FIRST_LEASE = 1_000_000_000;
const GRANTS_IN_FLIGHT = 500;
const leases = grpcServiceDefinition(LeaseService);

/** Returns `count` consecutive IDs starting at `first`. */
export function leaseIds(count: number, first = FIRST_LEASE): bigint[] {
  return Array.from({ length: count }, (_, i) => BigInt(first + i));
}

/** Grants leases with the given IDs concurrently. */
export function grantAll(client: GrpcClient, ids: readonly bigint[], ttlSeconds: number): Promise<void> {
  const ttlMs = BigInt(ttlSeconds * 1_000);
  return forEach(ids, GRANTS_IN_FLIGHT, (leaseId) =>
    client.call(leases.grant, create(GrantRequestSchema, { leaseId, ttlMs })),
  );
}

/** Renews leases with one call. Rejects if one has expired. */
export async function renewAll(client: GrpcClient, ids: readonly bigint[]): Promise<void> {
  const { ttlsMs } = await client.call(
    leases.keepAlive,
    create(KeepAliveRequestSchema, { leaseIds: [...ids] }),
  );
  if (ttlsMs.includes(0n)) throw new Error("a lease expired although it was kept alive");
}
