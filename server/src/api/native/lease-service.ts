import { create } from "@bufbuild/protobuf";
import {
  grpcServiceDefinition,
  LeaseService,
  type LeasesRequest,
  type LeasesResponse,
  LeasesResponseSchema,
} from "@quorate/proto";
import { bounds } from "../../bounds.js";
import type { Node } from "../../node/node.js";
import { outcomeOf } from "../../operations/errors.js";
import type { LeasesPage } from "../../operations/leases/leases-page.js";
import { remainingTimes } from "../../operations/leases/remaining-times.js";
import type { Operations } from "../../operations/operations.js";
import { leaseIdOf } from "../../state-machine/index.js";
import { clientOf, type ServiceServer } from "../grpc/guarded-server.js";
import { answered } from "./answered.js";
import { allBound, type HistoryNode } from "./history-binding.js";
import type { OpenSessions } from "./open-sessions.js";
import { limitWithin } from "./requests.js";
import { unary } from "./unary.js";

/** Adds the lease calls to a gRPC server. */
export function addLeaseService(
  server: ServiceServer,
  node: HistoryNode & Pick<Node, "renewLeases">,
  operations: Operations,
  sessions: Pick<OpenSessions, "addressOf">,
): void {
  const leases = answered<LeasesRequest, LeasesResponse>(async (call) => {
    const limit = limitWithin(call.request.limit, bounds.listLeasesMax);
    const after = leaseIdOf(call.request.after);
    const page = await outcomeOf<LeasesPage>((done) =>
      operations.leases({ client: clientOf(call) }, after, limit, done),
    );
    const remainingMs = call.request.remaining ? await remainingTimes(node, page.leases) : [];
    return responseOf(page, remainingMs, sessions);
  });
  server.addService(
    { ...grpcServiceDefinition(LeaseService) },
    allBound(node, {
      grant: unary(operations, "grant"),
      revoke: unary(operations, "revoke"),
      keepAlive: unary(operations, "keepAlive"),
      timeToLive: unary(operations, "timeToLive"),
      leases,
    }),
  );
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
      grantedTtlMs: BigInt(lease.ttlMs),
      session: lease.isSession,
      keyCount: BigInt(lease.keyCount),
      user: lease.owner,
      address: sessions.addressOf(Number(lease.id)),
      remainingMs: BigInt(remainingMs[at] ?? 0),
    })),
  });
}
