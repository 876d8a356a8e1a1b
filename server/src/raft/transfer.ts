import type { RaftCore } from "./core.ts";
import type { Progress } from "./progress.ts";

/** Whether transferLeadership() started a transfer. */
export type TransferResult =
  | { readonly accepted: true }
  | {
      readonly accepted: false;
      readonly reason: "notLeader" | "unknownMember" | "notAVoter" | "alreadyLeader" | "transferring";
    };

/**
 * Thesis, section 3.10: the leader takes no more proposals, brings the target up to date and tells it to
 * stand for election at once. Its leadership ends when the target's vote request for a newer term arrives.
 */
export function transferLeadership(raft: RaftCore, to: number): TransferResult {
  if (raft.role !== "leader") return { accepted: false, reason: "notLeader" };
  if (to === raft.config.id) return { accepted: false, reason: "alreadyLeader" };
  const role = raft.membership.roleOf(to);
  const progress = raft.progress.get(to);
  if (role === undefined || progress === undefined) return { accepted: false, reason: "unknownMember" };
  if (role !== "voter") return { accepted: false, reason: "notAVoter" };
  if (raft.transfer !== undefined) return { accepted: false, reason: "transferring" };
  raft.transfer = { to, ticks: 0 };
  maybeSendTimeoutNow(raft, to, progress);
  return { accepted: true };
}

/**
 * Sends TimeoutNow if `from` is the transfer target and has the whole log. It is repeated on every response,
 * since it may be lost.
 */
export function maybeSendTimeoutNow(raft: RaftCore, from: number, progress: Progress): void {
  if (raft.transfer?.to !== from || progress.matchIndex < raft.log.lastIndex) return;
  raft.timeoutNowSentTo.add(from);
  raft.send(from, { kind: "timeoutNow", term: raft.term });
}

/**
 * Whether it is certain that no transfer will make this voter the leader: none is in progress, and it was
 * sent no TimeoutNow in this term. Otherwise the outcome is known only in a later term.
 */
export function cannotTakeOver(raft: RaftCore, to: number): boolean {
  return raft.role === "leader" && raft.transfer?.to !== to && !raft.timeoutNowSentTo.has(to);
}

/** Aborts a transfer that takes longer than an election timeout, since the target may be down. */
export function tickTransfer(raft: RaftCore): void {
  const { transfer } = raft;
  if (transfer === undefined) return;
  transfer.ticks++;
  if (transfer.ticks >= raft.config.electionTicks) raft.transfer = undefined;
}
