import type { MessageInitShape } from "@bufbuild/protobuf";
import type { MemberSchema } from "#proto";
import type { KnownMember } from "../../../node/members/member-list.ts";
import { peerAddressOf } from "../../../operations/peer-address.ts";
import { LEADER_PRIORITY_USUAL } from "../../../options/server-options.ts";

/** Converts a member to its API message. */
export function toMember(member: KnownMember, leader: number): MessageInitShape<typeof MemberSchema> {
  const { id, name, role, record } = member;
  return {
    memberId: BigInt(id),
    name,
    peerAddress: peerAddressOf(member),
    clientEndpoint: record?.clientEndpoint ?? "",
    learner: role === "learner",
    leader: id === leader,
    format: record?.format ?? 0,
    zone: record?.placement?.zone ?? "",
    leaderPriority: record?.placement?.leaderPriority ?? LEADER_PRIORITY_USUAL,
  };
}
