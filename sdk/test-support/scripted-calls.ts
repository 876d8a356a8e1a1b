import { type handleUnaryCall, type Metadata, type Server, status } from "@grpc/grpc-js";
import {
  AuthService,
  ClusterService,
  ErrorCode,
  type GrpcMethod,
  grpcServiceDefinition,
  type KeepAliveRequest,
  KVService,
  LeaseService,
  type Member,
  type Operation,
  type PingRequest,
  SessionService,
  SpaceService,
} from "#proto";
import type { ScriptedNode } from "./scripted-node.ts";
import { trailer } from "./wire-errors.ts";

type Handler = handleUnaryCall<unknown, unknown>;

const kv = grpcServiceDefinition(KVService);
const lease = grpcServiceDefinition(LeaseService);
const { outcome } = grpcServiceDefinition(SessionService);
const { stat, ...quotas } = grpcServiceDefinition(SpaceService);
const { ping, status: nodeStatus, members, ...clusterChanges } = grpcServiceDefinition(ClusterService);
const { whoAmI, ...accounts } = grpcServiceDefinition(AuthService);

/** Adds a scripted node's unary calls to its gRPC server. */
export function addUnaryCalls(server: Server, node: ScriptedNode): void {
  const add = (method: GrpcMethod, scripted: Handler): void => {
    // The server rejects a call for another history before it counts or waits, so the script does not see it.
    const handler: Handler = (call, done) => {
      const isRejected = method !== nodeStatus && isForAnotherHistory(node, call.metadata);
      (isRejected ? forward(node, method) : scripted)(call, done);
    };
    server.addService({ method }, { method: handler });
  };
  for (const method of [kv.list, kv.history, lease.leases, outcome, stat]) add(method, forward(node, method));
  add(kv.get, operation(node, "get", kv.get));
  add(kv.put, operation(node, "put", kv.put));
  add(lease.keepAlive, (call, done) => {
    node.keepAlives.push(call.request as KeepAliveRequest);
    operation(node, "keepAlive", lease.keepAlive)(call, done);
  });
  add(ping, (call, done) => {
    node.pings.push(call.request as PingRequest);
    const { onPing } = node;
    if (onPing === "serve") forward(node, ping, () => ({ clients: node.sessions }))(call, done);
    else if (onPing === "unsupported") done({ code: status.UNIMPLEMENTED });
    else if (onPing !== "ignore") done({ code: status.UNAVAILABLE, metadata: trailer(onPing) });
  });
  add(
    nodeStatus,
    forward(node, nodeStatus, () => {
      const { name, endpoint, historyId, continues, clockAheadMs } = node;
      return { name, endpoint, historyId, continues, timeMs: BigInt(Date.now() + clockAheadMs) };
    }),
  );
  add(members, (call, done) => {
    node.memberListRequests += 1;
    forward(node, members, () => ({ members: node.memberEndpoints.map(memberAt) }))(call, done);
  });
  add(whoAmI, forward(node, whoAmI));
  // These would make the server dial other nodes, or lock the test out.
  for (const method of Object.values({ ...quotas, ...clusterChanges, ...accounts })) {
    add(method, (_call, done) => {
      const metadata = trailer(ErrorCode.MEMBERSHIP_REFUSED);
      done({ code: status.FAILED_PRECONDITION, details: "a scripted node is not administered", metadata });
    });
  }
}

function isForAnotherHistory({ historyId }: ScriptedNode, metadata: Metadata): boolean {
  const [named = historyId] = metadata.get("quorate-history");
  return historyId !== "" && named !== "" && named !== historyId;
}

/** Lets the server respond. `replaced` returns the fields of the response that the script sets. */
function forward(node: ScriptedNode, method: GrpcMethod, replaced = (): object => ({})): Handler {
  return async (call, done) => {
    const { headers, error, response } = await node.upstream.unary(method, call.request, call.metadata);
    if (headers !== undefined) call.sendMetadata(headers);
    if (error !== null) done(error);
    else done(null, { ...response, ...replaced() });
  };
}

/** Carries out the script's verdict on an operation without a session. */
function operation(node: ScriptedNode, name: Operation["operation"]["case"], method: GrpcMethod): Handler {
  return async (call, done) => {
    const body = { case: name, value: call.request } as Operation["operation"];
    const verdict = node.onOperation({ $typeName: "quorate.v1.Operation", sequence: 0n, operation: body });
    if (verdict.kind === "serve") forward(node, method)(call, done);
    else if (verdict.kind === "answer") {
      await verdict.after;
      done({ code: status.UNAVAILABLE, details: "scripted", metadata: trailer(verdict.code) });
    } else if (verdict.kind !== "ignore") {
      await node.upstream.unary(method, call.request, call.metadata);
      done({ code: status.UNAVAILABLE, details: "connection lost" });
    }
  };
}

function memberAt(clientEndpoint: string, index: number): Member {
  return {
    $typeName: "quorate.v1.Member",
    memberId: BigInt(index + 1),
    name: `node-${index}`,
    peerAddress: "",
    clientEndpoint,
    zone: "",
    learner: false,
    leader: index === 0,
    format: 0,
  };
}
