import type { MemberInfo } from "./survey.ts";

/** The size of a quorum. */
export function majorityOf(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

/**
 * Returns the members that determine the cluster's feature level. Learners that never joined are excluded,
 * since they cannot become voters until they can read the log.
 */
export function featureLevelMembers(members: readonly MemberInfo[]): MemberInfo[] {
  return members.filter(({ learner, format }) => !learner || format > 0);
}

/** The members that support a lower feature level than another member. */
export function outdatedMembers(members: readonly MemberInfo[]): MemberInfo[] {
  const newest = Math.max(...members.map(({ format }) => format));
  return featureLevelMembers(members).filter(({ format }) => format < newest);
}

/**
 * Returns a warning if losing a single zone would cost the cluster its quorum. Returns undefined otherwise,
 * or if there are fewer than three voters, since such a cluster tolerates no failure anyway.
 */
export function decisiveZone(members: readonly MemberInfo[]): string | undefined {
  const voters = members.filter(({ learner }) => !learner);
  if (voters.length < 3) return undefined;
  const needed = majorityOf(voters.length);
  const left = [...new Set(voters.map(({ zone }) => zone))]
    .filter((zone) => zone !== "")
    .map((zone) => ({ zone, count: voters.filter((voter) => voter.zone !== zone).length }))
    .sort((a, b) => a.count - b.count);
  const [worst] = left;
  if (worst === undefined || worst.count >= needed) return undefined;
  return `losing zone ${worst.zone} would leave ${worst.count} of ${voters.length} voters, but ${needed} are needed`;
}
