import { levelOf } from "@quorate/common/feature-levels";
import type { PeerMessage } from "@quorate/proto";
import type { Raft } from "../../raft/index.js";
import type { MemberList } from "../members/member-list.js";
import type { NodeOptions } from "../node-options.js";
import type { PeerMessageContent, PeerOutbox } from "../peer-outbox.js";
import { type AgreementMessage, StateAgreement } from "./state-agreement.js";

type Wire = PeerMessage["message"];
type AgreementWire = Extract<Wire, { case: "stateSample" | "stateAnswer" | "stateVerdict" }>;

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
    send: (to, message) => outbox.queue(to, toWire(message)),
    intervalMs: heartbeatMs,
    timeoutMs: electionTimeoutMs,
  });
}

/** Encodes a message. */
function toWire(message: AgreementMessage): PeerMessageContent {
  const index = BigInt(message.index);
  const { hash } = message;
  switch (message.kind) {
    case "sample":
      return { case: "stateSample", value: { index, hash } };
    case "answer":
      return { case: "stateAnswer", value: { index, hash } };
    case "verdict":
      return { case: "stateVerdict", value: { index, hash, majority: message.majority } };
  }
}

/** Decodes a message. */
export function fromAgreementMessage(wire: AgreementWire): AgreementMessage {
  const index = Number(wire.value.index);
  const { hash } = wire.value;
  switch (wire.case) {
    case "stateSample":
      return { kind: "sample", index, hash };
    case "stateAnswer":
      return { kind: "answer", index, hash };
    case "stateVerdict":
      return { kind: "verdict", index, hash, majority: wire.value.majority };
  }
}
