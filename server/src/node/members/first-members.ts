import { createHash, randomBytes } from "node:crypto";
import type { MemberAddress } from "../../options/addresses.js";
import { replaceAdvice } from "./member-advice.js";

/** A hash of a text, below 2^52 and the same on every node. */
function numberOf(text: string): number {
  return Number.parseInt(createHash("sha256").update(text).digest("hex").slice(0, 13), 16);
}

/**
 * A cluster is identified by its token and the names of its first members; their addresses may differ from
 * node to node.
 */
export function clusterIdOf(token: string, members: readonly MemberAddress[]): number {
  const names = members.map((member) => member.name).sort();
  return numberOf(`cluster\0${token}\0${names.join("\0")}`);
}

/** The id of a first member, derived from its cluster and name. Never 0, which means nobody. */
export function memberIdOf(clusterId: number, name: string): number {
  return numberOf(`member\0${clusterId}\0${name}`) + 1;
}

/**
 * Whether a member is one of those that its cluster began with: only their ids are derived from their names.
 * So its id and name are enough to tell.
 */
export function isFirstMember(clusterId: number, id: number, name: string): boolean {
  return id === memberIdOf(clusterId, name);
}

/** Why a first member cannot join, and what to do instead. */
export function firstMemberJoins(name: string): string {
  return `member "${name}" is one of the first members of the cluster, which may have voted already. If its data directory is lost, ${replaceAdvice(name)}; if it never joined the cluster, start it with --initial-cluster instead`;
}

/**
 * The id of a member that is added later: partly random, since an earlier member may have had the same name.
 */
export function freshMemberId(name: string): number {
  return numberOf(`member\0${name}\0${randomBytes(16).toString("hex")}`) + 1;
}
