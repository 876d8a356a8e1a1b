import type { RaftCore } from "./core.ts";
import { invariant } from "./invariant.ts";
import { idText } from "./members/member-id.ts";
import { releaseIfNotified, stepDownIfRemoved } from "./members/membership-change.ts";
import type { AppendEntriesResult, HeartbeatResult } from "./message.ts";
import type { Progress } from "./progress.ts";
import { majorityReached } from "./quorum.ts";
import { confirmReads, openRead } from "./read-index.ts";
import { maybeSendTimeoutNow } from "./transfer.ts";

/** Sends new entries to every follower that can take them now. */
export function broadcastAppend(raft: RaftCore): void {
  for (const [to, progress] of raft.progress) sendEntries(raft, to, progress);
}

/**
 * The maximum number of AppendEntries sent to a follower in one burst. Reading a whole window from disk would
 * block this node for about 100 ms. Each response triggers the next burst.
 */
const APPENDS_AT_ONCE = 4;

/**
 * Sends new entries while the follower's in-flight window has room, in at most APPENDS_AT_ONCE messages. In
 * the `probe` state, sends a single message, which is empty if there are no new entries.
 */
export function sendEntries(raft: RaftCore, to: number, progress: Progress): void {
  for (let sent = 0; sent < APPENDS_AT_ONCE && !progress.paused; sent += 1) {
    if (progress.state === "replicate" && progress.nextIndex > raft.log.lastIndex) return;
    if (!sendAppend(raft, to, progress)) return;
  }
}

function sendAppend(raft: RaftCore, to: number, progress: Progress, isEmpty = false): boolean {
  const { log } = raft;
  const previousIndex = progress.nextIndex - 1;
  const previousTerm = log.term(previousIndex);
  const isRead = previousTerm !== undefined && !isEmpty;
  const entries = isRead ? log.survivingEntries(progress.nextIndex, raft.config.appendBytesMax) : [];
  if (previousTerm === undefined || entries === undefined) {
    // The log no longer holds the entries that the follower needs, so it needs a snapshot. A follower that is
    // silent or leaving gets none.
    if (!raft.isActive(progress) || progress.standing === "leaving") return false;
    progress.becomeSnapshot();
    raft.snapshotsTo.push(to);
    return false;
  }
  raft.send(to, {
    kind: "appendEntries",
    term: raft.term,
    previousIndex,
    previousTerm,
    commitIndex: log.committed,
    entries,
    acknowledged: progress.state === "probe" ? raft.acknowledgedBy(progress) : undefined,
  });
  let bytes: number | undefined;
  for (const { data } of entries) bytes = (bytes ?? 0) + data.length;
  progress.sent(previousIndex + entries.length, bytes);
  return true;
}

export function handleAppendEntriesResult(raft: RaftCore, from: number, result: AppendEntriesResult): void {
  const progress = raft.progress.get(from);
  if (progress === undefined) return;
  progress.lastContactTick = raft.ticks;
  if (result.rejected) {
    const agreement = raft.log.lastIndexAtMostTerm(result.hintIndex, result.hintTerm);
    if (progress.rejected(result.index, agreement.index + 1)) sendEntries(raft, from, progress);
    return;
  }
  invariant(
    result.index <= raft.log.lastIndex,
    () => `node ${idText(from)} holds entry ${result.index}, past this leader's last, ${raft.log.lastIndex}`,
  );
  const advanced = progress.accepted(result.index);
  if (progress.state === "probe") progress.becomeReplicate();
  else if (progress.state === "snapshot" && logReaches(raft, progress)) progress.becomeProbe();
  const committed = advanced && maybeCommit(raft);
  if (!committed) sendEntries(raft, from, progress);
  if (progress.standing === "leaving") notifyRemoval(raft, from, progress);
  maybeSendTimeoutNow(raft, from, progress);
}

/**
 * If a member's removal is committed, sends it the commit index, and stops tracking it once it holds the
 * removal entry.
 */
function notifyRemoval(raft: RaftCore, from: number, progress: Progress): void {
  if (!raft.progress.has(from) || raft.log.committed < progress.removalIndex) return;
  sendCommit(raft, from, progress);
  releaseIfNotified(raft, from, progress);
}

/** Whether the log still holds every entry that the follower lacks, so that it needs no snapshot. */
function logReaches(raft: RaftCore, progress: Progress): boolean {
  return progress.matchIndex >= raft.log.start.index;
}

/**
 * Advances the commit index to the last entry that is durable on a majority, if that entry is of the current
 * term (Raft paper, section 5.4.2 and Figure 8). This node's own copy counts only once persisted. Followers
 * learn the new commit index with the next entries or, if there are none, from an empty AppendEntries at
 * once, so that clients of a follower need not wait for a heartbeat.
 */
export function maybeCommit(raft: RaftCore): boolean {
  if (raft.role !== "leader") return false;
  const index = majorityReached(raft, raft.log.persisted, matchIndexOf);
  const before = raft.log.committed;
  if (index <= before || raft.log.term(index) !== raft.term) return false;
  raft.log.commitTo(index);
  raft.uncommittedBytes -= raft.log.bytes(before + 1, index);
  invariant(
    raft.uncommittedBytes >= 0 && (raft.uncommittedBytes === 0 || index < raft.log.lastIndex),
    () => `${raft.uncommittedBytes} bytes count as uncommitted after entry ${index} of ${raft.log.lastIndex}`,
  );
  for (const read of raft.reads.takeDeferred()) openRead(raft, read.from, read.context);
  for (const [to, progress] of raft.progress) {
    const last = progress.nextIndex;
    sendEntries(raft, to, progress);
    if (progress.nextIndex === last && progress.state === "replicate") sendCommit(raft, to, progress);
    releaseIfNotified(raft, to, progress);
  }
  stepDownIfRemoved(raft);
  return true;
}

const matchIndexOf = (progress: Progress): number => progress.matchIndex;

/**
 * Sends an empty AppendEntries to announce the commit index. Suppressing its response would not improve
 * performance.
 */
function sendCommit(raft: RaftCore, to: number, progress: Progress): void {
  const previousIndex = progress.nextIndex - 1;
  const previousTerm = raft.log.term(previousIndex);
  if (previousTerm === undefined) return;
  raft.send(to, {
    kind: "appendEntries",
    term: raft.term,
    previousIndex,
    previousTerm,
    commitIndex: raft.log.committed,
    entries: [],
  });
}

export function handleHeartbeatResult(raft: RaftCore, from: number, result: HeartbeatResult): void {
  const progress = raft.progress.get(from);
  if (progress === undefined) return;
  progress.lastContactTick = raft.ticks;
  progress.tickToEcho = result.tick;
  // An up-to-date follower is probed too: only a probe response moves it to `replicate`, and there may be no
  // new entries for a long time.
  const needsProbe = progress.state === "probe" || progress.matchIndex < raft.log.lastIndex;
  // Heartbeats overtake entries, so the last probe may still be in flight, and resending megabytes on each
  // heartbeat would saturate the link. An empty probe queues behind it instead. If the first probe was lost,
  // the entries follow the response to the empty one.
  const isRepeated = progress.awaitsProbe;
  if (progress.resume() && needsProbe && progress.state !== "snapshot") {
    // Sent even without entries: if an earlier message was lost, the follower's rejection tells where to
    // continue. It is empty if the window is full, and its response then replaces any that were lost.
    sendAppend(raft, from, progress, isRepeated || progress.paused);
    sendEntries(raft, from, progress);
  }
  if (result.readRound > progress.readRound) {
    progress.readRound = result.readRound;
    confirmReads(raft);
  }
  maybeSendTimeoutNow(raft, from, progress);
}
