import type { RaftCore } from "../core.ts";
import { invariant } from "../invariant.ts";
import type { Progress } from "../progress.ts";
import {
  applyChange,
  encodeConfiguration,
  type ImpossibleChange,
  type MembershipChange,
} from "./configuration.ts";

/** The outcome of changeMembership(); when rejected, nothing was appended. */
export type MembershipChangeResult =
  | { readonly accepted: true; readonly index: number; readonly term: number }
  | {
      readonly accepted: false;
      readonly reason:
        | "notLeader"
        | "overloaded"
        /** The previous change is not committed yet. */
        | "pendingChange"
        /** Nothing is committed in this leader's term yet. */
        | "termNotCommitted"
        /** The learner is too far behind, or was not heard from. */
        | "learnerBehind"
        | "transferring"
        | ImpossibleChange;
    };

/**
 * Changes the configuration by one server (thesis, section 4.1). Every majority of the old configuration
 * overlaps every majority of the new one, but only while they differ by one voter. Hence there is one
 * uncommitted change at a time, and none before an entry of the leader's own term is committed, since a
 * change by an earlier leader may still be uncommitted elsewhere (the erratum to section 4.1).
 */
export function changeMembership(raft: RaftCore, change: MembershipChange): MembershipChangeResult {
  const { log } = raft;
  if (raft.role !== "leader") return { accepted: false, reason: "notLeader" };
  if (raft.transfer !== undefined) return { accepted: false, reason: "transferring" };
  if (log.committed < raft.termStartIndex) return { accepted: false, reason: "termNotCommitted" };
  const { newest } = log.configurations;
  if (newest.index > log.committed) return { accepted: false, reason: "pendingChange" };
  const next = applyChange(newest.configuration, change);
  if ("reason" in next) return { accepted: false, reason: next.reason };
  if (change.kind === "promote" && !hasCaughtUp(raft, raft.progress.get(change.id))) {
    return { accepted: false, reason: "learnerBehind" };
  }
  const data = encodeConfiguration(next.configuration);
  if (raft.isOverloaded) return { accepted: false, reason: "overloaded" };
  const { index, term } = raft.appendOwn("configuration", data);
  raft.trackMembers();
  return { accepted: true, index, term };
}

/**
 * Whether a follower is replicating normally, has responded recently, and holds every entry that was
 * committed one election timeout ago. The margin is a time, because a healthy follower lags by a round trip,
 * however many entries that is.
 */
export function hasCaughtUp(raft: RaftCore, progress: Progress | undefined): boolean {
  return (
    progress?.state === "replicate" &&
    raft.isActive(progress) &&
    !progress.stall.isStalled &&
    progress.matchIndex >= raft.recentCommits.oldest
  );
}

/**
 * Stops tracking a removed member once it holds the entry of its removal and that entry is committed. Until
 * then it is sent entries, so that it stops by itself instead of standing for elections that it cannot win.
 */
export function releaseIfNotified(raft: RaftCore, id: number, progress: Progress): void {
  if (progress.standing !== "leaving") return;
  if (progress.matchIndex >= progress.removalIndex && raft.log.committed >= progress.removalIndex) {
    raft.progress.delete(id);
  }
}

/** Stops tracking removed members that could not be notified within an election timeout of the commit. */
export function releaseSilent(raft: RaftCore): void {
  for (const [id, progress] of raft.progress) {
    if (progress.standing !== "leaving" || raft.log.committed < progress.removalIndex) continue;
    if (progress.waited) raft.progress.delete(id);
    progress.waited = true;
  }
}

/**
 * A leader steps down once its own removal is committed (thesis, section 4.2.2). It hands over to the active
 * voter that holds most of the log, so that nobody has to wait for an election timeout.
 */
export function stepDownIfRemoved(raft: RaftCore): void {
  if (raft.membership.isVoter || raft.log.committed < raft.configurationIndex) return;
  invariant(raft.role === "leader", "only a leader steps down");
  let successor: number | undefined;
  let highest = raft.configurationIndex - 1;
  for (const [id, progress] of raft.progress) {
    if (progress.standing === "voter" && progress.matchIndex > highest && raft.isActive(progress)) {
      successor = id;
      highest = progress.matchIndex;
    }
  }
  if (successor !== undefined) raft.send(successor, { kind: "timeoutNow", term: raft.term });
  raft.becomeFollower(raft.term, 0);
}
