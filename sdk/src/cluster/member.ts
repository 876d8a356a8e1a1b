import type { Member as MemberMessage } from "@quorate/proto";
import { Internal } from "../errors/quorate-error.js";

/** One member of the cluster. */
export interface Member {
  readonly name: string;
  /** Id, never reused, 16 hexadecimal digits. */
  readonly memberId: string;
  /** Address that its peers dial. */
  readonly peerAddress: string;
  /** Endpoint it advertises to clients; empty until it first joined. */
  readonly clientEndpoint: string;
  /** Whether it has no vote: it receives everything, but does not count for a quorum. */
  readonly learner: boolean;
  /** Whether the responding node considers it the leader. */
  readonly leader: boolean;
  /** The newest command format it understands; 0 until it first joined. */
  readonly format: number;
  /** Its failure zone, as named by the operator; empty for none. */
  readonly zone: string;
  /** Its leader priority, from 0 to 100; undefined for servers that do not report it. */
  readonly leaderPriority: number | undefined;
}

/** An id as the SDK shows it. */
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
