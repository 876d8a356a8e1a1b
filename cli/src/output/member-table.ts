import type { Member } from "#sdk";
import { type Column, tableLines } from "./table.ts";

const columns: readonly Column[] = [
  { heading: "NAME", align: "left" },
  { heading: "ID", align: "left", optional: true },
  { heading: "ROLE", align: "left" },
  { heading: "PEER ADDRESS", align: "left", optional: true },
  { heading: "CLIENT ENDPOINT", align: "left" },
  { heading: "FORMAT", align: "right", optional: true },
  { heading: "ZONE", align: "left" },
  { heading: "PRIORITY", align: "right" },
];
/** The number of trailing columns that are shown only if zones or priorities are set. */
const PLACEMENT_COLUMNS = 2;

/**
 * Formats the members as a table. The client endpoint and feature level are unknown until a member has
 * joined.
 */
export function memberTable(members: readonly Member[], widthMax?: number): string[] {
  const isPlaced = members.some(({ zone }) => zone !== "") || new Set(members.map(priorityOf)).size > 1;
  return tableLines(
    isPlaced ? columns : columns.slice(0, -PLACEMENT_COLUMNS),
    members.map((member) => [
      member.name,
      member.memberId,
      roleOf(member),
      member.peerAddress,
      member.clientEndpoint === "" ? "-" : member.clientEndpoint,
      member.format === 0 ? "-" : String(member.format),
      ...(isPlaced ? [member.zone === "" ? "-" : member.zone, priorityOf(member)] : []),
    ]),
    widthMax,
  );
}

function priorityOf({ leaderPriority }: Member): string {
  return leaderPriority === undefined ? "-" : String(leaderPriority);
}

/** A member's JSON representation. */
export function memberJson(member: Member): object {
  const { name, memberId, peerAddress, clientEndpoint, format, zone, leaderPriority = null } = member;
  const role = roleOf(member);
  return { name, memberId, role, peerAddress, clientEndpoint, format, zone, leaderPriority };
}

function roleOf({ learner, leader }: Member): "leader" | "voter" | "learner" {
  if (leader) return "leader";
  return learner ? "learner" : "voter";
}
