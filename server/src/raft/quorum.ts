import type { RaftCore } from "./core.ts";
import type { Progress } from "./progress.ts";

/**
 * Returns the highest value that a majority of the voters has reached. `own` is this node's value. Learners,
 * leaving members and a leader that removed itself do not count (thesis, section 4.2.2).
 */
export function majorityReached(
  raft: RaftCore,
  own: number,
  reachedBy: (progress: Progress) => number,
): number {
  // Reuse one array, since this runs for every acknowledgement.
  const { tally } = raft;
  let count = 0;
  if (raft.membership.isVoter) count = insert(tally, count, own);
  for (const progress of raft.progress.values()) {
    if (progress.standing === "voter") count = insert(tally, count, reachedBy(progress));
  }
  const { quorum } = raft.membership;
  return count < quorum ? 0 : (tally[quorum - 1] ?? 0);
}

/** Inserts into the first `count` values, which are sorted in descending order; returns the new count. */
function insert(sorted: number[], count: number, value: number): number {
  let at = count;
  for (; at > 0; at--) {
    const before = sorted[at - 1] ?? 0;
    if (before >= value) break;
    sorted[at] = before;
  }
  sorted[at] = value;
  return count + 1;
}

/** Whether a majority of the voters was heard from within the last election timeout (thesis, section 6.2). */
export function isQuorumActive(raft: RaftCore): boolean {
  return isMajority(raft, (progress) => raft.isActive(progress));
}

/** Whether a majority of the voters was heard from and is not stalled, so that entries can be committed. */
export function replicatesToMajority(raft: RaftCore): boolean {
  return isMajority(raft, (progress) => raft.isActive(progress) && !progress.stall.isStalled);
}

function isMajority(raft: RaftCore, counts: (progress: Progress) => boolean): boolean {
  let count = raft.membership.isVoter ? 1 : 0;
  for (const progress of raft.progress.values()) {
    if (progress.standing === "voter" && counts(progress)) count++;
  }
  return count >= raft.membership.quorum;
}
