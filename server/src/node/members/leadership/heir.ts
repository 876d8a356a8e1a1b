import type { FollowerStatus, Raft } from "../../../raft/index.js";

/** A member's leader priority, from 0 to 100, as its operator set it. */
export type PriorityOf = (id: number) => number;

/**
 * Picks the next leader among the responsive, eligible voters. It prefers a voter that has caught up, then
 * the highest priority, then the longest log.
 */
export function heirOf(
  raft: Pick<Raft, "followers">,
  priorityOf: PriorityOf,
  isFit: (follower: FollowerStatus) => boolean = () => true,
): number | undefined {
  const heirs = raft
    .followers()
    .filter((follower) => follower.standing === "voter" && follower.active && isFit(follower));
  heirs.sort(
    (a, b) =>
      Number(b.caughtUp) - Number(a.caughtUp) ||
      priorityOf(b.id) - priorityOf(a.id) ||
      b.matchIndex - a.matchIndex,
  );
  return heirs[0]?.id;
}
