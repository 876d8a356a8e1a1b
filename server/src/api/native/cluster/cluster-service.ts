import { create } from "@bufbuild/protobuf";
import type { handleUnaryCall, ServerUnaryCall } from "@grpc/grpc-js";
import {
  ClusterService,
  grpcServiceDefinition,
  type MembersRequest,
  type MembersResponse,
  MembersResponseSchema,
  Role,
  type StatusRequest,
  type StatusResponse,
  StatusResponseSchema,
} from "@quorate/proto";
import type { Node } from "../../../node/node.js";
import type { Callers } from "../../../operations/auth/callers.js";
import { credentialsOf } from "../../grpc/credentials.js";
import type { ServiceServer } from "../../grpc/guarded-server.js";
import { answered } from "../answered.js";
import { allBound } from "../history-binding.js";
import { administrationCalls } from "./administration-calls.js";
import { joinCall } from "./join-call.js";
import { type LogLevelSetting, logLevelCall } from "./log-level-call.js";
import { toMember } from "./member-response.js";
import { raiseRevisionCall } from "./raise-call.js";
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
  identity: ClusterIdentity,
  callers: Callers,
): void {
  /** Whoever knows all keys and values but one could use the hash to find that one by trying. */
  const mayHaveHash = async (call: ServerUnaryCall<StatusRequest, StatusResponse>): Promise<boolean> => {
    if (!node.machine.auth.isOn) return true;
    const { user } = await callers.recognize(credentialsOf(call));
    return node.machine.auth.refusalOfAdministration(user) === undefined;
  };
  const statusWith = (stateHash: string): StatusResponse => {
    const { machine } = node;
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
      revision: BigInt(machine.revision),
      compactedRevision: BigInt(machine.compactedRevision),
      appliedIndex: BigInt(machine.appliedIndex),
      commitIndex: BigInt(raft.commitIndex),
      stateHash,
      version: identity.version,
      keyCount: BigInt(machine.keyCount),
      leaseCount: BigInt(machine.leaseCount),
      logFirstIndex: BigInt(raft.firstIndex),
      watchCount: BigInt(node.watches.count),
      historyId: machine.historyId,
      diskLow: node.disk.isLow,
      memoryLow: node.memory.isLow,
      timeMs: BigInt(Date.now()),
    });
  };
  const status = answered<StatusRequest, StatusResponse>(async (call) => {
    const mayHave = await mayHaveHash(call);
    await node.whole();
    return statusWith(mayHave ? node.machine.hash : "");
  });

  const members: handleUnaryCall<MembersRequest, MembersResponse> = (_call, callback) => {
    callback(
      null,
      create(MembersResponseSchema, {
        members: node.memberList.members().map((member) => toMember(member, node.leader)),
      }),
    );
  };

  server.addService(
    { ...grpcServiceDefinition(ClusterService) },
    // The first three concern the node, whatever its history, and a joining node has no history yet.
    {
      status,
      report: reportCall(identity.reported),
      logLevel: logLevelCall(identity.logLevels),
      ...allBound(node, { members, ...administrationCalls(node), raiseRevision: raiseRevisionCall(node) }),
      join: joinCall(node, identity.clusterId),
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
