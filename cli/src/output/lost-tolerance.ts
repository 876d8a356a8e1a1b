import type { Member } from "#sdk";

/**
 * Returns a warning if removing this member would leave the cluster unable to tolerate a failure. Returns
 * undefined if the member is not a voter, or if the cluster would reject the removal anyway.
 */
export function lostTolerance(members: readonly Member[], named: string): string | undefined {
  const voters = members.filter(({ learner }) => !learner);
  const removed =
    voters.find(({ memberId }) => memberId === named.toLowerCase()) ??
    voters.find(({ name }) => name === named);
  const rest = voters.length - 1;
  if (removed === undefined || rest === 0 || rest > 2) return undefined;
  const left = rest === 1 ? "is only one voter" : "are only two voters";
  return `without ${removed.name} there ${left}: a failure would stop the cluster, so consider promoting another member first`;
}
