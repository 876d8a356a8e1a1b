import { levelOf } from "@quorate/common/feature-levels";
import type { Raft } from "../../raft/index.js";
import type { AdministeredChange } from "../../transport/administration.js";
import { changeRejected, type Failure } from "../failure.js";
import { findMember, learnerBehind } from "./administrative-decision.js";
import type { MemberList } from "./member-list.js";

/** Returns the reason why the members' versions prevent a change, or undefined if they allow it. */
export function versionProblem(
  raft: Raft,
  memberList: MemberList,
  change: AdministeredChange,
): Failure | undefined {
  switch (change.case) {
    case "update":
      return unreadable(raft, memberList, change.value.member);
    case "promote":
      return outdated(raft, memberList, change.value.member);
    default:
      return undefined;
  }
}

/**
 * Checks that all members support address changes, since an older version would stop at one. The member being
 * moved need not have announced its version if it is unreachable: its outdated address may be the cause.
 */
function unreadable(raft: Raft, memberList: MemberList, named: string): Failure | undefined {
  const moved = findMember(raft.configuration, named)?.id;
  const isSilent = moved !== undefined && raft.isSilent(moved);
  const older = memberList.memberLacking(levelOf("addressChanges"), isSilent ? moved : undefined);
  if (older === undefined) return undefined;
  return changeRejected(
    memberList.formatOf(older.id) === 0
      ? `member "${older.name}" has not reported its version yet: retry after a moment; if it is down, start or remove it`
      : `member "${older.name}" runs a version that does not support address changes: upgrade it first`,
  );
}

/**
 * Rejects the promotion of a learner that runs an older version, because it might stop at an entry that it
 * cannot decode.
 */
function outdated(raft: Raft, memberList: MemberList, named: string): Failure | undefined {
  const member = findMember(raft.configuration, named);
  if (member?.role !== "learner" || !memberList.isOlderThanVoters(member.id)) return undefined;
  const { name } = member;
  return memberList.formatOf(member.id) === 0
    ? learnerBehind(name)
    : changeRejected(`learner "${name}" runs an older version than every voter: upgrade it first`);
}
