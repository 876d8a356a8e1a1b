import { create } from "@bufbuild/protobuf";
import type { handleUnaryCall, ServerUnaryCall } from "@grpc/grpc-js";
import {
  ClusterService,
  grpcServiceDefinition,
  type JoinRequest,
  type JoinResponse,
  JoinResponseSchema,
  type MembersRequest,
  type MembersResponse,
  MembersResponseSchema,
  type RaiseRevisionRequest,
  type RaiseRevisionResponse,
  RaiseRevisionResponseSchema,
  Role,
  type StatusRequest,
  type StatusResponse,
  StatusResponseSchema,
} from "@quorate/proto";
import type { Node } from "../../../node/node.js";
import type { Callers } from "../../../operations/auth/callers.js";
import type { Operations } from "../../../operations/operations.js";
import type { StateView } from "../../../operations/state-reader.js";
import { credentialsOf } from "../../grpc/credentials.js";
import { callerOf, type ServiceServer } from "../../grpc/guarded-server.js";
import { answered } from "../answered.js";
import { allBound } from "../history-binding.js";
import { revision } from "../requests.js";
import { administrationCalls } from "./administration-calls.js";
import { type LogLevelSetting, logLevelCall } from "./log-level-call.js";
import { toMember } from "./member-response.js";
import { type Reported, reportCall } from "./report-call.js";

/** What the cluster service reports besides the state of the node. */
export interface ClusterIdentity {
  readonly clusterId: number;
  readonly version: string;
  readonly clientEndpoint: string;
  /** Undefined while the node starts. */
  readonly reported: () => Reported | undefined;
  /** Undefined if the node has no log of its own. */
  readonly logLevels: LogLevelSetting | undefined;
}

/** Adds the calls about the cluster itself to a gRPC server. */
export function addClusterService(
  server: ServiceServer,
  node: Node,
  { state, cluster }: Pick<Operations, "state" | "cluster">,
  identity: ClusterIdentity,
  callers: Callers,
): void {
  /** Whoever knows all keys and values but one could use the hash to find that one by trying. */
  const mayHaveHash = async (call: ServerUnaryCall<StatusRequest, StatusResponse>): Promise<boolean> => {
    if (!state.auth.isOn) return true;
    const { user } = await callers.recognize(credentialsOf(call));
    return state.auth.refusalOfAdministration(user) === undefined;
  };
  const statusWith = (view: StateView, stateHash: string): StatusResponse => {
    const raft = node.status;
    return create(StatusResponseSchema, {
      name: node.name,
      memberId: BigInt(raft.id),
      clusterId: BigInt(identity.clusterId),
      endpoint: identity.clientEndpoint,
      role: roleOf(node),
      term: BigInt(raft.term),
      leaderId: BigInt(raft.leader),
      unheard: raft.unheard,
      stalled: raft.stalled,
      revision: BigInt(view.revision),
      compactedRevision: BigInt(view.compactedRevision),
      appliedIndex: BigInt(view.appliedIndex),
      commitIndex: BigInt(raft.commitIndex),
      stateHash,
      version: identity.version,
      keyCount: BigInt(view.keyCount),
      leaseCount: BigInt(view.leaseCount),
      logFirstIndex: BigInt(raft.firstIndex),
      watchCount: BigInt(node.watches.count),
      historyId: view.historyId,
      diskLow: node.disk.isLow,
      memoryLow: node.memory.isLow,
      timeMs: BigInt(Date.now()),
    });
  };
  const status = answered<StatusRequest, StatusResponse>(async (call) => {
    const mayHave = await mayHaveHash(call);
    return await state.afterApply((view) => statusWith(view, mayHave ? view.hash : ""));
  });

  const members: handleUnaryCall<MembersRequest, MembersResponse> = (_call, callback) => {
    callback(
      null,
      create(MembersResponseSchema, {
        members: node.memberList.members().map((member) => toMember(member, node.leader)),
      }),
    );
  };

  const raiseRevision = answered<RaiseRevisionRequest, RaiseRevisionResponse>(async (call) => {
    const raised = await cluster.raiseRevision(callerOf(call).user, revision(call.request.revision));
    return create(RaiseRevisionResponseSchema, { revision: BigInt(raised) });
  });

  const join = answered<JoinRequest, JoinResponse>(async ({ request }) => {
    const member = await cluster.join(identity.clusterId, request.name, request.incarnation);
    return create(JoinResponseSchema, {
      clusterId: BigInt(identity.clusterId),
      member: toMember(member, node.leader),
    });
  });

  server.addService(
    { ...grpcServiceDefinition(ClusterService) },
    // The first three concern the node, whatever its history, and a joining node has no history yet.
    {
      status,
      report: reportCall(identity.reported),
      logLevel: logLevelCall(identity.logLevels),
      ...allBound(node, { members, ...administrationCalls(node, cluster), raiseRevision }),
      join,
    },
  );
}

function roleOf(node: Node): Role {
  switch (node.status.role) {
    case "leader":
      return Role.LEADER;
    case "preCandidate":
    case "candidate":
      return Role.CANDIDATE;
    case "follower":
      return node.isLearner ? Role.LEARNER : Role.FOLLOWER;
  }
}
