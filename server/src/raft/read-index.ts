import type { RaftCore } from "./core.ts";
import type { Progress } from "./progress.ts";
import { majorityReached } from "./quorum.ts";

// The leader's side of linearizable reads (thesis, section 6.4).
//
// Invariant: a read gets an index only after a majority of voters has shown, since the read began, that they
// have not moved to a later term. So no later leader can have committed anything before the read began.

/** Handles a read request at the leader, its own or a follower's. */
export function requestRead(raft: RaftCore, from: number, context: number): void {
  if (raft.reads.isFull) raft.rejectRead(from, context);
  // Before the term's first commit the leader does not know the newest commit index (step 1).
  else if (raft.log.committed < raft.termStartIndex) raft.reads.defer(from, context);
  else if (confirmsItself(raft, from)) raft.grantRead(from, context, raft.log.committed);
  else openRead(raft, from, context);
}

/**
 * Whether a follower's read can skip the heartbeat round, because that follower and this node form a
 * majority, as with three voters. A follower sends requests only to the leader of its own term, so the
 * request itself confirms the leadership. It does not confirm other reads, which may have begun later.
 */
export function confirmsItself(raft: RaftCore, from: number): boolean {
  const requester = raft.progress.get(from);
  if (requester === undefined) return false;
  return majorityReached(raft, 1, (progress) => Number(progress === requester)) === 1;
}

/** Registers a read that waits for the responses to the next round of heartbeats. */
export function openRead(raft: RaftCore, from: number, context: number): void {
  raft.reads.open(from, context, raft.log.committed);
  raft.readRoundWaiting = true;
}

/**
 * Sends each follower one heartbeat for all reads opened since the last call. Contacting only the fastest
 * majority would gain just 5% for single reads and nothing under load, and would stall reads if one of those
 * nodes failed.
 */
export function sendReadRound(raft: RaftCore): void {
  if (!raft.readRoundWaiting) return;
  raft.readRoundWaiting = false;
  raft.broadcastHeartbeat();
  confirmReads(raft);
}

const readRoundOf = (progress: Progress): number => progress.readRound;

/** Answers the reads whose rounds a majority has confirmed. */
export function confirmReads(raft: RaftCore): void {
  if (raft.reads.isEmpty) return;
  const confirmed = majorityReached(raft, raft.reads.newestRound, readRoundOf);
  for (const read of raft.reads.confirm(confirmed)) raft.grantRead(read.from, read.context, read.index);
}
