import { create } from "@bufbuild/protobuf";
import { type handleUnaryCall, Metadata } from "@grpc/grpc-js";
import {
  ClusterService,
  grpcServiceDefinition,
  ImportResponseSchema,
  InspectRequestSchema,
  type MembersResponse,
  MembersResponseSchema,
  type PingRequest,
  PingResponseSchema,
  RaiseRevisionResponseSchema,
  Role,
  type StatusResponse,
  StatusResponseSchema,
  SurveyResponseSchema,
  TimelineResponseSchema,
} from "#proto";
import type { PhysicalBackups } from "../../../backup/physical-backups.ts";
import { reportedTimeMs } from "../../../node/advanced-time.ts";
import type { Callers } from "../../../operations/auth/callers.ts";
import type { NodeInfo } from "../../../operations/node-info.ts";
import type { Operations } from "../../../operations/operations.ts";
import { timelineOf } from "../../../operations/revision-times.ts";
import type { StateView } from "../../../operations/state-reader.ts";
import type { ServiceServer } from "../../grpc/guarded-server.ts";
import { allBound, boundToHistory } from "../history-binding.ts";
import {
  grpcHandler,
  grpcHandlers,
  type Method,
  type MethodList,
  methodList,
  type UnaryCall,
} from "../method.ts";
import { revision } from "../requests.ts";
import { administrationCalls } from "./administration-calls.ts";
import { auditCall } from "./audit-call.ts";
import { toImport } from "./import-request.ts";
import type { JoinMethod } from "./join-call.ts";
import { type LogLevelSetting, logLevelCall } from "./log-level-call.ts";
import type { MemberQuery } from "./member-query.ts";
import { toMember } from "./member-response.ts";
import { type Reported, reportCall } from "./report-call.ts";
import { snapshotCall } from "./snapshot-call.ts";

/** What the cluster service needs besides the state of the node. */
export interface ClusterIdentity {
  readonly clusterId: number;
  readonly version: string;
  readonly clientEndpoint: string;
  /** Undefined while the node starts. */
  readonly reported: () => Reported | undefined;
  /** What keeps the node from serving until an operator turns authentication on, or lets it do so. */
  readonly authObstacle: () => string | undefined;
  /** Undefined if the node has no log of its own. */
  readonly logLevels: LogLevelSetting | undefined;
  /** Where audit records go at present, as in `--audit-log`; "" if none are kept. */
  readonly auditLog: () => string;
  readonly join: JoinMethod;
}

/** How long `Members` waits for a quorum: half of the time that `quorate status` allows for the call. */
const MEMBERS_QUORUM_WAIT_MS = 500;

/** Registers the Cluster service on a gRPC server. */
export function addClusterService(
  server: ServiceServer,
  node: NodeInfo,
  { state, cluster, quorum, load }: Pick<Operations, "state" | "cluster" | "quorum" | "load">,
  identity: ClusterIdentity,
  callers: Callers,
  backups: Pick<PhysicalBackups, "send">,
  clientCount: () => number,
  query: MemberQuery,
): MethodList {
  /**
   * With authentication on, only administrators may see the state hash: a caller who knows all other data
   * could use it to brute-force a secret value.
   */
  const mayHaveHash = async (call: UnaryCall<unknown>): Promise<boolean> => {
    if (callers.checkOpenCall(call.client.address) !== undefined) return false;
    if (!state.auth.isOn) return true;
    const { user } = await callers.recognize(call.credentials);
    return state.auth.checkAdministrator(user) === undefined;
  };
  const status: Method<typeof ClusterService.method.status> = async (call) => {
    const mayReadHash = await mayHaveHash(call);
    return await state.afterApply((view) => statusOf(node, identity, view, mayReadHash ? view.hash : ""));
  };

  const ping: Method<typeof ClusterService.method.ping> = async ({ request, client }) => {
    const { confirm, holdMs = 0 } = request;
    if (confirm && holdMs > 0) await quorum.waitForQuorum(holdMs, client);
    else if (confirm) await quorum.confirm();
    return create(PingResponseSchema, { clients: BigInt(clientCount()) });
  };

  const members = async (): Promise<MembersResponse> => {
    // Operators need the list most when there is no quorum.
    const isCurrent = node.leader !== 0 && (await state.catchUp(MEMBERS_QUORUM_WAIT_MS));
    return create(MembersResponseSchema, {
      members: node.memberList.members().map((member) => toMember(member, node.leader)),
      ...(!isCurrent && { stale: true }),
    });
  };

  const survey: Method<typeof ClusterService.method.survey> = async ({ request, caller }) => {
    const listed = (await members()).members;
    const detailed = request.detailed && state.auth.checkAdministrator(caller.user) === undefined;
    const asked = create(InspectRequestSchema, { detailed });
    const surveyed = listed.map(async (member) => {
      const response = await query(member, asked);
      return "problem" in response
        ? { member, ...response }
        : { member, status: response.status, report: response.report };
    });
    return create(SurveyResponseSchema, { members: await Promise.all(surveyed) });
  };

  const timeline: Method<typeof ClusterService.method.timeline> = async () =>
    create(TimelineResponseSchema, {
      marks: (await state.afterApply(timelineOf)).map(({ revision, timeMs, afterGap }) => {
        return { revision: BigInt(revision), timeMs: BigInt(timeMs), afterGap };
      }),
    });

  const raiseRevision: Method<typeof ClusterService.method.raiseRevision> = async (call) => {
    const raised = await cluster.raiseRevision(
      call.caller.user,
      revision(call.request.revision),
      call.request.continues,
    );
    return create(RaiseRevisionResponseSchema, { revision: BigInt(raised) });
  };

  const importBatch: Method<typeof ClusterService.method.import> = async (call) => {
    const imported = await cluster.import(call.caller.user, toImport(call.request));
    return create(ImportResponseSchema, { revision: BigInt(imported) });
  };

  // These calls skip the history ID check: they concern the node itself, and a joining node has no history ID
  // yet.
  const unbound = {
    status,
    survey,
    report: reportCall(state, load, identity.reported),
    logLevel: logLevelCall(identity.logLevels),
    searchAudit: auditCall(identity.auditLog),
    join: identity.join,
  };
  const bound = {
    members,
    timeline,
    ...administrationCalls(node, cluster),
    raiseRevision,
    import: importBatch,
  };
  server.addService(
    { ...grpcServiceDefinition(ClusterService) },
    {
      ...grpcHandlers(unbound),
      ...allBound(state, grpcHandlers(bound)),
      ping: acknowledged(boundToHistory(state, grpcHandler(ping))),
      saveSnapshot: snapshotCall(state, backups),
    },
  );
  return methodList(ClusterService, { ...unbound, ...bound, ping });
}

/** Sends the headers at once, so that a client can tell a node that waits for a leader from a silent one. */
function acknowledged(handler: handleUnaryCall<PingRequest, unknown>): typeof handler {
  return (call, callback) => {
    if (call.request.confirm) call.sendMetadata(new Metadata());
    handler(call, callback);
  };
}

/** Returns this node's status. `stateHash` is "" if the caller may not see it. */
export function statusOf(
  node: NodeInfo,
  identity: ClusterIdentity,
  view: StateView,
  stateHash: string,
): StatusResponse {
  const { status: raft, readiness } = node;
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
    unreadyReason: readiness.ready ? (identity.authObstacle() ?? "") : readiness.reason,
    conflicting: node.hasConflict,
    ...(node.hasLostFiles ? { filesLost: true } : {}),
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
    continues: [...view.continuedHistories],
    diskLow: node.disk.isLow,
    memoryLow: node.memory.isLow,
    timeMs: BigInt(reportedTimeMs()),
  });
}

function roleOf(node: NodeInfo): Role {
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
