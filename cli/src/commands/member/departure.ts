import { majorityOf } from "#common/health/membership";
import type { ClusterSurvey, MemberInfo, StatusInfo } from "#common/health/survey";

/** What is about to happen to a member. */
export interface Departure {
  /** The member's name or ID; undefined to check for whichever member goes. */
  readonly member: string | undefined;
  /** `stop`: its node stops for a while. `delete`: its data is deleted. */
  readonly kind: "stop" | "delete";
  /** The number of voters that the cluster should have; undefined for any. */
  readonly voters: number | undefined;
}

/** The responses that the check needs. */
export type Sample = Pick<ClusterSurvey, "members" | "nodes">;

/**
 * Returns the reasons why a member cannot go now; none if it can.
 *
 * Invariant: without the member, a majority of the voters is ready, follows one leader, and holds everything
 * that the leader had committed at the `earlier` sample. Deleting a ready member's data needs every other
 * member to be ready, because the cluster is a voter short until the replacement has finished.
 */
export function obstaclesTo({ member, kind, voters }: Departure, earlier: Sample, now: Sample): string[] {
  const { members } = now;
  const leader = leaderIn(earlier);
  if (leader === undefined || members.length === 0) {
    const silent = members.filter((each) => statusOf(each, now) === undefined);
    return ["no leader responds", ...silent.map((each) => `${each.name}: ${silenceOf(each, now)}`)];
  }
  const named = findMember(members, member);
  if (member !== undefined && named === undefined) return [`there is no member "${member}"`];
  const problems = new Map<MemberInfo, string>();
  for (const each of members) {
    const status = statusOf(each, now);
    const problem =
      status === undefined ? silenceOf(each, now) : (problemOf(status, leader) ?? clientFaultOf(status, now));
    if (problem !== undefined) problems.set(each, problem);
  }
  const voting = members.filter(({ learner }) => !learner);
  const isReady = (each: MemberInfo): boolean => !problems.has(each);
  // Without a name, the worst case is that a ready voter goes.
  const leaving = named ?? voting.find(isReady);
  const left = voting.filter((each) => each !== leaving && isReady(each)).length;
  const needed = majorityOf(voting.length);
  const obstacles: string[] = [];
  if (voters !== undefined && voting.length !== voters)
    obstacles.push(`the number of voters is ${voting.length}, not ${voters}`);
  if (left < needed)
    obstacles.push(`only ${left} of ${voting.length} voters would be ready, and ${needed} are needed`);
  if (kind === "delete" && leaving !== undefined) {
    if (statusOf(leaving, now)?.conflicting === true)
      obstacles.push(`${leaving.name} holds committed entries that the other members lack`);
    else if (isReady(leaving) && !leaving.learner && problems.size > 0)
      obstacles.push("another member is not ready");
  }
  if (obstacles.length === 0) return [];
  const learners = members.filter((each) => each.learner && isReady(each));
  return [
    ...obstacles,
    ...Array.from(problems, ([{ name }, problem]) => `${name}: ${problem}`),
    ...learners.map(({ name }) => `${name}: it does not vote yet`),
  ];
}

/** Finds a member by its name or ID. */
export function findMember<Member extends Pick<MemberInfo, "name" | "memberId">>(
  members: readonly Member[],
  member: string | undefined,
): Member | undefined {
  return members.find(({ name, memberId }) => member === name || member === memberId);
}

function leaderIn({ nodes }: Sample): StatusInfo | undefined {
  const leaders = nodes.flatMap(({ status }) => (status?.role === "leader" ? status : []));
  return leaders.sort((a, b) => b.term - a.term)[0];
}

/** A node with the member's name may run as an earlier member, or in another cluster. */
function statusOf({ memberId }: MemberInfo, { nodes }: Sample): StatusInfo | undefined {
  return nodes.find(({ status }) => status?.memberId === memberId)?.status;
}

/** The cause may be on the caller's side, such as its TLS settings. */
function silenceOf(member: MemberInfo, { nodes }: Sample): string {
  const cause = nodes.find(({ name }) => name === member.name)?.problem;
  return cause ? `it does not respond: ${cause}` : "it does not respond";
}

/** A rollout must stop at the first node that clients cannot use, although it has its place in the quorum. */
function clientFaultOf(status: StatusInfo, { nodes }: Sample): string | undefined {
  const found = nodes.find((node) => node.status === status)?.clientProblem;
  return found?.isFault ? `it does not respond at ${found.endpoint}: ${found.problem}` : undefined;
}

function problemOf(status: StatusInfo, leader: StatusInfo): string | undefined {
  if (status.unreadyReason !== undefined) return status.unreadyReason;
  // A node that is ready may still follow another leader than the one that was asked.
  const follows = status.leaderId === leader.memberId && status.term === leader.term;
  if (!follows || status.historyId !== leader.historyId || status.unheard || status.stalled === true)
    return "it does not follow the leader";
  return status.appliedIndex < leader.commitIndex ? "it is catching up with the leader" : undefined;
}
