import { createHash, randomBytes } from "node:crypto";
import type { MemberAddress } from "../../options/addresses.ts";
import { replaceAdvice } from "../../storage/identity/member-advice.ts";

/** Hashes a string deterministically to an integer below 2^52. */
function numberOf(text: string): number {
  return Number.parseInt(createHash("sha256").update(text).digest("hex").slice(0, 13), 16);
}

/**
 * Derives the cluster ID from the token and the initial members' names. Addresses are excluded because they
 * may differ from node to node.
 */
export function clusterIdOf(token: string, members: readonly MemberAddress[]): number {
  const names = members.map((member) => member.name).sort();
  return numberOf(`cluster\0${token}\0${names.join("\0")}`);
}

/**
 * Derives an initial member's ID from the cluster ID and its name. Never returns 0, which means no member.
 */
export function memberIdOf(clusterId: number, name: string): number {
  return numberOf(`member\0${clusterId}\0${name}`) + 1;
}

/**
 * Whether a member is one of the cluster's initial members, which are the only ones whose IDs are derived
 * from their names.
 */
export function isFirstMember(clusterId: number, id: number, name: string): boolean {
  return id === memberIdOf(clusterId, name);
}

/** Returns a message that explains why an initial member cannot join, and what to do instead. */
export function firstMemberJoins(name: string): string {
  return `member "${name}" is one of the first members of the cluster, which may have voted already. If its data directory is lost, ${replaceAdvice(name)}; if it never joined the cluster, start it with --initial-cluster instead`;
}

/** Returns the corresponding message for a member that was added later, and has joined before. */
export function joinsAgain(name: string): string {
  return `member "${name}" has already joined with another data directory. If that directory is lost, ${replaceAdvice(name)}`;
}

/**
 * Generates the ID of a member added after bootstrap. It is partly random, because an earlier member may have
 * had the same name.
 */
export function newMemberId(name: string): number {
  return numberOf(`member\0${name}\0${randomBytes(16).toString("hex")}`) + 1;
}
