import type { Identity } from "../../storage/identity/identity-file.js";
import type { Admission, Timing } from "../../transport/handshake.js";
import type { MemberList } from "../members/member-list.js";

/**
 * Returns the data that the peer port needs to admit callers. `absence` is the reason why the node is not
 * participating yet, if any. `leader` is the leader's ID, or 0.
 */
export function admissionOf(
  { identity, heartbeatMs, electionTimeoutMs }: Timing & { readonly identity: Identity },
  memberList: MemberList,
  absence: () => string | undefined,
  leader: () => number,
  mistakenBy: Admission["mistakenBy"],
): Admission {
  const { clusterId, memberId } = identity;
  return {
    clusterId,
    self: memberId,
    incarnation: identity.incarnation,
    get historyId() {
      return memberList.historyId;
    },
    mistakenBy,
    incarnationOf: (id) => memberList.incarnationOf(id),
    timing: { heartbeatMs, electionTimeoutMs },
    otherIncarnationOf: (id, incarnation) => memberList.otherIncarnationOf(id, incarnation),
    meet: (id, lineage) => memberList.meet(id, lineage),
    namesOf: (id) => memberList.certifiedNamesOf(id),
    get knownLeader() {
      return memberList.find(leader())?.id ?? 0;
    },
    unsettledCallers: new Map(),
    isRemoved: (id) => memberList.isRemoved(id),
    get absence() {
      return absence();
    },
  };
}
