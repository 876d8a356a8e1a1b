import type { RaftCore } from "./core.ts";
import { disturbs, handleRequestVote, handleRequestVoteResult, handleTimeoutNow } from "./election.ts";
import { handleAppendEntries, handleHeartbeat, handleInstallSnapshot } from "./following.ts";
import { invariant } from "./invariant.ts";
import { idText } from "./members/member-id.ts";
import type { Message } from "./message.ts";
import { requestRead } from "./read-index.ts";
import { handleAppendEntriesResult, handleHeartbeatResult } from "./replication.ts";
import { findRollback } from "./rollback.ts";

type ReadMessage = Extract<Message, { kind: "readIndex" | "readIndexResult" }>;
/** Messages that carry a term: the one they were sent in or, for pre-votes, the one they are about. */
type TermMessage = Exclude<Message, ReadMessage>;

/**
 * Handles a message from another node: first the term rules, which apply to every message that carries a term
 * (paper, section 5.1), then the handler for its kind.
 */
export function step(core: RaftCore, from: number, message: Message): void {
  invariant(from !== core.config.id, "a node sends nothing to itself");
  // Its vote could elect a leader that lacks the entries that it lost.
  if (core.rollback?.kind === "lost") return;
  if (message.kind === "readIndex" || message.kind === "readIndexResult") {
    stepRead(core, from, message);
    return;
  }
  if (message.kind === "requestVote" && disturbs(core, message)) return;
  if (message.term > core.term && !hasProspectiveTerm(message)) {
    if (message.kind === "requestVote" && message.transfer) core.cause = "transfer";
    else if (core.leader !== 0) core.cause = core.early.isLeaderGone ? "disconnection" : "rival";
    core.becomeFollower(message.term, isFromLeader(message) ? from : 0);
  }
  if (message.term < core.term) {
    respondToStale(core, from, message);
    return;
  }
  stepPresentTerm(core, from, message);
}

function stepPresentTerm(core: RaftCore, from: number, message: TermMessage): void {
  if (isFromLeader(message)) {
    invariant(
      core.role !== "leader",
      () => `two leaders in term ${core.term}: ${idText(core.config.id)} and ${idText(from)}`,
    );
    invariant(
      core.leader === 0 || core.leader === from,
      () => `two leaders in term ${core.term}: ${idText(core.leader)} and ${idText(from)}`,
    );
    if (message.kind === "appendEntries" || message.kind === "heartbeat")
      core.rollback ??= findRollback(core.log, from, message);
    if (core.rollback !== undefined) {
      if (core.leader !== 0) core.becomeFollower(core.term, 0);
      return;
    }
    if (core.role !== "follower" || core.leader !== from) core.becomeFollower(core.term, from);
    core.recordLeaderContact();
    core.ticksSinceElection = 0;
  }
  switch (message.kind) {
    case "appendEntries":
      return handleAppendEntries(core, from, message);
    case "appendEntriesResult":
      return handleAppendEntriesResult(core, from, message);
    case "heartbeat":
      return handleHeartbeat(core, from, message);
    case "heartbeatResult":
      return handleHeartbeatResult(core, from, message);
    case "requestVote":
      return handleRequestVote(core, from, message);
    case "requestVoteResult":
      return handleRequestVoteResult(core, from, message);
    case "installSnapshot":
      return handleInstallSnapshot(core, from, message);
    case "timeoutNow":
      return handleTimeoutNow(core);
  }
}

/**
 * Handles a message from an older term. A deposed leader or an outdated candidate is told the current term.
 * Other old messages are ignored, except snapshots: their content is committed and stays valid.
 */
function respondToStale(core: RaftCore, from: number, message: TermMessage): void {
  switch (message.kind) {
    case "appendEntries":
    case "heartbeat":
      core.respondToHeartbeat(from, 0);
      return;
    case "installSnapshot":
      handleInstallSnapshot(core, from, message);
      return;
    case "requestVote":
      core.send(from, {
        kind: "requestVoteResult",
        term: core.term,
        preVote: message.preVote,
        granted: false,
      });
      return;
    case "appendEntriesResult":
    case "heartbeatResult":
    case "requestVoteResult":
    case "timeoutNow":
      return;
  }
}

function stepRead(core: RaftCore, from: number, message: ReadMessage): void {
  if (message.kind === "readIndexResult") {
    core.readStates.push({ context: message.context, index: message.rejected ? undefined : message.index });
  } else if (core.role === "leader") {
    requestRead(core, from, message.context);
  } else {
    core.rejectRead(from, message.context);
  }
}

function isFromLeader(message: Message): boolean {
  switch (message.kind) {
    case "appendEntries":
    case "heartbeat":
    case "installSnapshot":
    case "timeoutNow":
      return true;
    default:
      return false;
  }
}

/**
 * Whether this is a pre-vote request or a granted pre-vote. Its term has not started yet, so it must not
 * raise this node's term.
 */
function hasProspectiveTerm(message: Message): boolean {
  if (message.kind === "requestVote") return message.preVote;
  return message.kind === "requestVoteResult" && message.preVote && message.granted;
}
