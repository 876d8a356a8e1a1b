import type { Member as MemberMessage } from "#proto";
import { Internal } from "../errors/quorate-error.ts";

/** One member of the cluster. */
export interface Member {
  readonly name: string;
  /** The member's ID, as 16 hexadecimal digits. IDs are never reused. */
  readonly memberId: string;
  /** The address that other members use to connect to this member. */
  readonly peerAddress: string;
  /** The endpoint that it advertises to clients; empty until it has joined. */
  readonly clientEndpoint: string;
  /** Whether it is a learner, which replicates the log but does not vote or count towards a quorum. */
  readonly learner: boolean;
  /** Whether the responding node considers it the leader. */
  readonly leader: boolean;
  /** The highest feature level that the member supports, or 0 until it has joined. */
  readonly format: number;
  /** Its failure zone, as named by the operator; empty for none. */
  readonly zone: string;
  /** Its leader priority, from 0 to 100; undefined for servers that do not report it. */
  readonly leaderPriority: number | undefined;
}

/** Formats an ID in hexadecimal. */
export function hexId(id: bigint): string {
  return id.toString(16).padStart(16, "0");
}

/** Converts a member from a response. */
export function memberOf(message: MemberMessage | undefined): Member {
  if (message === undefined) throw new Internal("the server's response has no member");
  const { name, peerAddress, clientEndpoint, learner, leader, format, zone, leaderPriority } = message;
  const memberId = hexId(message.memberId);
  return { name, memberId, peerAddress, clientEndpoint, learner, leader, format, zone, leaderPriority };
}
