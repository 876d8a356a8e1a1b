import type { AdmissionState } from "../../transport/handshake.ts";
import type { MemberList } from "../members/member-list.ts";
import type { NodeOptions } from "../node-options.ts";
import type { StartCheck } from "./start-check.ts";

/**
 * Returns the data that the peer port needs to admit callers. `waitReason` is the reason why the node is not
 * participating yet, if any. `leader` is the leader's ID, or 0.
 */
export function admissionOf(
  { identity, heartbeatMs, electionTimeoutMs, clusterScope }: NodeOptions,
  memberList: MemberList,
  startCheck: StartCheck,
  waitReason: () => string | undefined,
  leader: () => number,
  onForeignCaller: AdmissionState["onForeignCaller"],
): AdmissionState {
  const { clusterId, memberId } = identity;
  return {
    clusterId,
    self: memberId,
    incarnation: identity.incarnation,
    scope: clusterScope,
    get historyId() {
      return memberList.historyId;
    },
    onForeignCaller,
    incarnationOf: (id) => memberList.incarnationOf(id),
    timing: { heartbeatMs, electionTimeoutMs },
    otherIncarnationOf: (id, incarnation) => memberList.otherIncarnationOf(id, incarnation),
    recordStart: (id, lineage) =>
      memberList.recordStart(id, lineage, (known) => startCheck.judge(id, lineage, known)),
    namesOf: (id) => memberList.certifiedNamesOf(id),
    get knownLeader() {
      return memberList.find(leader())?.id ?? 0;
    },
    provisionalCallers: new Map(),
    isRemoved: (id) => memberList.isRemoved(id),
    get waitReason() {
      return waitReason();
    },
  };
}
