import { levelOf } from "@quorate/common/feature-levels";
import type { Raft } from "../../raft/index.js";
import type { MemberList } from "../members/member-list.js";
import type { NodeOptions } from "../node-options.js";
import type { PeerOutbox } from "../peer-outbox.js";
import { StateAgreement } from "./state-agreement.js";

/** The node components needed to set up state comparison. */
export interface StateAgreementWiring {
  readonly options: NodeOptions;
  readonly raft: Raft;
  readonly memberList: MemberList;
  readonly outbox: PeerOutbox;
}

/** Sets up the comparison of states between this node and the other members. */
export function agreementOf({ options, raft, memberList, outbox }: StateAgreementWiring): StateAgreement {
  const { identity, heartbeatMs, electionTimeoutMs, commandFormat } = options;
  const self = identity.memberId;
  return new StateAgreement({
    self,
    leader: () => raft.leader,
    voters: () => raft.configuration.members.filter(({ role }) => role === "voter").map(({ id }) => id),
    others: () =>
      raft.configuration.members
        .filter(
          ({ id }) =>
            id !== self && Math.min(commandFormat, memberList.formatOf(id)) >= levelOf("stateComparison"),
        )
        .map(({ id }) => id),
    send: (to, message) => outbox.queue(to, message),
    intervalMs: heartbeatMs,
    timeoutMs: electionTimeoutMs,
  });
}
