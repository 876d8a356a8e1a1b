import { create } from "@bufbuild/protobuf";
import { grpcServiceDefinition, LeaseService, type LeasesResponse, LeasesResponseSchema } from "#proto";
import { clientToMessage } from "../../codec/client-codec.ts";
import { outcomeOf } from "../../operations/errors.ts";
import type { LeasesPage } from "../../operations/leases/leases-page.ts";
import type { Operations } from "../../operations/operations.ts";
import { leaseAliasOf, leaseIdOf } from "../../state-machine/index.ts";
import { apiBounds } from "../bounds.ts";
import type { ServiceServer } from "../grpc/guarded-server.ts";
import { allBound } from "./history-binding.ts";
import { grpcHandlers, type Method, type MethodList, methodList } from "./method.ts";
import type { OpenSessions } from "./open-sessions.ts";
import { limitWithin } from "./requests.ts";
import { operationMethod, unary } from "./unary.ts";

/** Registers the Lease service on a gRPC server. */
export function addLeaseService(
  server: ServiceServer,
  operations: Operations,
  sessions: Pick<OpenSessions, "addressOf">,
): MethodList {
  const leases: Method<typeof LeaseService.method.leases> = async (call) => {
    const limit = limitWithin(call.request.limit, apiBounds.listLeasesMax);
    const after = leaseIdOf(call.request.after);
    const page = await outcomeOf<LeasesPage>((done) =>
      operations.leases({ client: call.client }, after, limit, done),
    );
    const remainingMs = call.request.remaining ? await operations.remainingTimes(page) : [];
    return responseOf(page, remainingMs, sessions);
  };
  server.addService(
    { ...grpcServiceDefinition(LeaseService) },
    allBound(operations.state, {
      grant: unary(operations, "grant"),
      revoke: unary(operations, "revoke"),
      keepAlive: unary(operations, "keepAlive"),
      timeToLive: unary(operations, "timeToLive"),
      ...grpcHandlers({ leases }),
    }),
  );
  return methodList(LeaseService, {
    grant: operationMethod(operations, "grant"),
    revoke: operationMethod(operations, "revoke"),
    timeToLive: operationMethod(operations, "timeToLive"),
    leases,
  });
}

function responseOf(
  { leases, more }: LeasesPage,
  remainingMs: readonly number[],
  sessions: Pick<OpenSessions, "addressOf">,
): LeasesResponse {
  return create(LeasesResponseSchema, {
    more,
    leases: leases.map((lease, at) => ({
      leaseId: BigInt(lease.id),
      ...(typeof lease.id === "string" && { leaseAlias: BigInt(leaseAliasOf(lease.id)) }),
      grantedTtlMs: BigInt(lease.ttlMs),
      session: lease.isSession,
      keyCount: BigInt(lease.keyCount),
      user: lease.owner,
      endsWithKeys: lease.deadlineMs !== undefined,
      shared: lease.isShared === true,
      ...clientToMessage(lease.client),
      address: sessions.addressOf(Number(lease.id)),
      remainingMs: BigInt(remainingMs[at] ?? 0),
    })),
  });
}
