import type { RaftCore } from "./core.ts";
import { invariant } from "./invariant.ts";
import type { AppendEntries, Heartbeat, InstallSnapshot } from "./message.ts";

/**
 * Handles AppendEntries on a follower (Raft paper, section 5.3). The message must be from the current term.
 */
export function handleAppendEntries(raft: RaftCore, from: number, append: AppendEntries): void {
  const { log } = raft;
  if (append.previousIndex < log.committed) {
    // Committed entries match the leader's log (Leader Completeness). Entries of the message beyond them will
    // be sent again. A leader that was restored from an old copy may have a shorter log, so the response
    // covers only what the leader is known to hold.
    const leaderHolds = Math.max(append.commitIndex, append.previousIndex + append.entries.length);
    accept(raft, from, Math.min(log.committed, leaderHolds));
    return;
  }
  if (log.term(append.previousIndex) !== append.previousTerm) {
    const hint = log.lastIndexAtMostTerm(Math.min(append.previousIndex, log.lastIndex), append.previousTerm);
    raft.send(from, {
      kind: "appendEntriesResult",
      term: raft.term,
      rejected: true,
      index: append.previousIndex,
      hintIndex: hint.index,
      hintTerm: hint.term,
    });
    return;
  }
  const lastCovered = log.merge(append.previousIndex, append.entries);
  // Commits no further than this message covers: later entries of this log may be from a deposed leader.
  log.commitTo(Math.min(append.commitIndex, lastCovered));
  accept(raft, from, lastCovered);
}

function accept(raft: RaftCore, to: number, index: number): void {
  raft.send(to, {
    kind: "appendEntriesResult",
    term: raft.term,
    rejected: false,
    index,
    hintIndex: 0,
    hintTerm: 0,
  });
}

export function handleHeartbeat(raft: RaftCore, from: number, heartbeat: Heartbeat): void {
  raft.log.commitTo(heartbeat.commitIndex);
  raft.leaderContact.echoed(heartbeat.heardTick, raft.ticks);
  raft.leaderContact.isStalled = heartbeat.stalled === true;
  raft.respondToHeartbeat(from, heartbeat.readRound);
}

/**
 * Handles a fully received snapshot. It replaces the log, unless the log already contains the snapshot's last
 * entry. In that case the log is kept, and only the commit index advances.
 */
export function handleInstallSnapshot(raft: RaftCore, from: number, snapshot: InstallSnapshot): void {
  acceptSnapshot(raft, snapshot);
  accept(raft, from, Math.min(raft.log.committed, snapshot.lastIndex));
}

/**
 * Accepts a snapshot from any sender and term: its content is committed, so it stays valid after a leader
 * change. No acknowledged entry is lost. Entries acknowledged to the current leader match that leader's log,
 * which has every committed entry. So if they extend to the snapshot's last entry, the log matches the
 * snapshot and is kept.
 */
export function acceptSnapshot(raft: RaftCore, snapshot: InstallSnapshot): void {
  const { log } = raft;
  const position = { index: snapshot.lastIndex, term: snapshot.lastTerm };
  invariant(position.term <= raft.term, "a snapshot is of a term that nobody has entered yet");
  // A leader's log holds every committed entry, and the leader itself determines the commit index.
  if (raft.role === "leader" || position.index <= log.committed) return;
  if (log.term(position.index) === position.term) {
    log.commitTo(position.index);
    return;
  }
  // Abandon any candidacy, because its vote requests described the old log.
  if (raft.role !== "follower") raft.becomeFollower(raft.term, 0);
  log.restore(position, snapshot.configuration);
  raft.snapshotToInstall = position;
}
