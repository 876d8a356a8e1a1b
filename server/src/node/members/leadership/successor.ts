import type { FollowerStatus, Raft } from "../../../raft/index.ts";

/** A member's leader priority, from 0 to 100, as its operator set it. */
export type PriorityOf = (id: number) => number;

/**
 * Picks the next leader among the responsive, eligible voters. It prefers a voter that has caught up, then
 * the highest priority, then the longest log.
 */
export function successorOf(
  raft: Pick<Raft, "followers">,
  priorityOf: PriorityOf,
  isEligible: (follower: FollowerStatus) => boolean = () => true,
): number | undefined {
  const successors = raft
    .followers()
    .filter((follower) => follower.standing === "voter" && follower.active && isEligible(follower));
  successors.sort(
    (a, b) =>
      Number(b.caughtUp) - Number(a.caughtUp) ||
      priorityOf(b.id) - priorityOf(a.id) ||
      b.matchIndex - a.matchIndex,
  );
  return successors[0]?.id;
}
