import type { MemberCommand } from "#proto";
import type { SetMember } from "../state-machine/command.ts";

/** Converts a member's published record to the message stored in the log and the state. */
export function memberToMessage(member: SetMember): MemberCommand {
  const { memberId, name, peerAddress, clientEndpoint, format, incarnation, placement } = member;
  return {
    $typeName: "quorate.v1.MemberCommand",
    memberId: BigInt(memberId),
    name,
    peerAddress,
    clientEndpoint,
    format,
    incarnation,
    ...(member.clusterLevel !== undefined && { clusterLevel: member.clusterLevel }),
    ...(placement === undefined
      ? {}
      : { placement: { $typeName: "quorate.v1.Placement", ...placement } as const }),
  };
}

/** The inverse of {@link memberToMessage}. */
export function memberFromMessage(message: MemberCommand): SetMember {
  const { name, peerAddress, clientEndpoint, format, incarnation, placement, clusterLevel } = message;
  const fields = {
    name,
    peerAddress,
    clientEndpoint,
    format,
    incarnation,
    ...(clusterLevel !== undefined && { clusterLevel }),
  };
  const member: SetMember = { kind: "member", memberId: Number(message.memberId), ...fields };
  if (placement === undefined) return member;
  const { zone, leaderPriority, seeksVote } = placement;
  return { ...member, placement: { zone, leaderPriority, seeksVote } };
}
