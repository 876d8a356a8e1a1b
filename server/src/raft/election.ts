import type { RaftCore } from "./core.ts";
import type { RequestVote, RequestVoteResult } from "./message.ts";
import { broadcastAppend, maybeCommit } from "./replication.ts";

/** Starts a campaign with a pre-vote when the election timer expires (thesis, section 9.6). */
export function campaign(raft: RaftCore): void {
  if (raft.leader !== 0) raft.cause = raft.early.isLeaderGone ? "disconnection" : "silence";
  raft.early.campaigned();
  if (!raft.isPromotable) {
    // Learners, removed nodes and joining nodes do not campaign. They only forget their leader.
    raft.becomeFollower(raft.term, 0);
    return;
  }
  raft.becomePreCandidate();
  requestVotes(raft, "preVote");
}

/**
 * Starts an election without a pre-vote, because the leader is transferring leadership (thesis, section
 * 3.10).
 */
export function handleTimeoutNow(raft: RaftCore): void {
  if (!raft.isPromotable) return;
  raft.cause = "transfer";
  raft.becomeCandidate();
  requestVotes(raft, "transfer");
}

function requestVotes(raft: RaftCore, reason: "preVote" | "vote" | "transfer"): void {
  const { log, membership } = raft;
  raft.votes.set(raft.config.id, true);
  for (const to of membership.voters) {
    if (to === raft.config.id) continue;
    raft.send(to, {
      kind: "requestVote",
      term: reason === "preVote" ? raft.term + 1 : raft.term,
      preVote: reason === "preVote",
      transfer: reason === "transfer",
      lastIndex: log.lastIndex,
      lastTerm: log.lastTerm,
    });
  }
  countVotes(raft);
}

function countVotes(raft: RaftCore): void {
  const { voters, quorum } = raft.membership;
  let granted = 0;
  let rejected = 0;
  for (const voter of voters) {
    const vote = raft.votes.get(voter);
    if (vote === true) granted++;
    else if (vote === false) rejected++;
  }
  if (granted >= quorum) {
    if (raft.role === "preCandidate") {
      raft.becomeCandidate();
      requestVotes(raft, "vote");
    } else {
      raft.becomeLeader();
      broadcastAppend(raft);
      maybeCommit(raft);
    }
  } else if (voters.length - rejected < quorum) {
    // A majority is no longer possible, because voters have newer logs or a live leader. Wait for a leader in
    // the current term.
    if (raft.role === "preCandidate") raft.early.giveWay();
    raft.becomeFollower(raft.term, 0);
  }
}

/**
 * Whether this node heard from a leader, or is one, within the minimum election timeout (thesis, section
 * 4.2.3), and has no evidence of its own that the leader's process ended since.
 */
function hasLiveLeader(raft: RaftCore): boolean {
  if (raft.role === "leader") return true;
  return raft.leader !== 0 && !raft.early.isLeaderGone && raft.ticksSinceElection < raft.config.electionTicks;
}

/**
 * Handles a vote request (Raft paper, sections 5.2 and 5.4.1). Unless it is a pre-vote, this node has already
 * adopted its term if that was newer.
 */
export function handleRequestVote(raft: RaftCore, from: number, request: RequestVote): void {
  const upToDate = raft.log.isUpToDate(request.lastIndex, request.lastTerm);
  let granted: boolean;
  if (request.preVote) {
    granted = request.term > raft.term && upToDate && !hasLiveLeader(raft);
    // Gives that candidate time to be elected: a campaign by this node in the meantime would only split the
    // votes.
    if (granted && raft.early.isNext) {
      raft.early.otherCampaigned();
      raft.resetElectionTimer();
    } else if (granted) {
      raft.postponeCampaign();
    }
    if (granted && yieldsTo(raft, from, request)) raft.becomeFollower(raft.term, 0);
  } else {
    const free = raft.vote === from || (raft.vote === 0 && raft.leader === 0);
    granted = request.term === raft.term && free && upToDate;
    if (granted) {
      raft.castVote(from);
      raft.early.giveWay();
      raft.resetElectionTimer();
    }
  }
  raft.send(from, {
    kind: "requestVoteResult",
    // A granted pre-vote carries the requested term, a rejection the voter's own.
    term: granted && request.preVote ? request.term : raft.term,
    preVote: request.preVote,
    granted,
  });
}

/**
 * Whether this node ends its own pre-vote in favour of a rival's. Both would succeed and then split the
 * votes, which is likely on long links. The order is strict, so the two never yield to each other.
 */
function yieldsTo(raft: RaftCore, from: number, { lastIndex, lastTerm }: RequestVote): boolean {
  const hasSameLog = lastIndex === raft.log.lastIndex && lastTerm === raft.log.lastTerm;
  return raft.role === "preCandidate" && (!hasSameLog || from < raft.config.id);
}

/**
 * Whether to ignore a vote request entirely, because this node has a live leader. So a node that was removed,
 * or is back from a partition, cannot depose the leader (thesis, section 4.2.3).
 */
export function disturbs(raft: RaftCore, request: RequestVote): boolean {
  return !request.preVote && !request.transfer && request.term > raft.term && hasLiveLeader(raft);
}

export function handleRequestVoteResult(raft: RaftCore, from: number, result: RequestVoteResult): void {
  const expected = raft.role === "preCandidate" ? true : raft.role === "candidate" ? false : undefined;
  if (result.preVote !== expected) return;
  // Ignores responses to earlier requests. A granted pre-vote carries the requested term, and any other
  // response the voter's own.
  const requestedTerm = result.preVote && result.granted ? raft.term + 1 : raft.term;
  if (result.term !== requestedTerm) return;
  raft.votes.set(from, result.granted);
  countVotes(raft);
}
