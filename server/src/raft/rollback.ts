import type { LogPosition } from "./entry.ts";
import type { RaftLog } from "./log.ts";
import type { AppendEntries, Heartbeat } from "./message.ts";

/**
 * Proof, found by a follower, that a disk was rolled back. Raft assumes that this never happens.
 *
 * - `lost`: this node lacks an entry that it acknowledged to the leader.
 * - `conflict`: the leader lacks an entry that this node knows to be committed, so the leader and its voters
 *   have lost it.
 */
export interface Rollback {
  readonly kind: "lost" | "conflict";
  /** The index of that entry. */
  readonly index: number;
  /** The leader whose message was the proof. */
  readonly leader: number;
  readonly term: number;
}

/**
 * Compares a message from the leader of the current term with this node's log.
 *
 * Invariant: without a rollback, no delay or duplication of messages yields `lost`. A follower acknowledges
 * only durable entries that match the leader's log, and only a leader of a later term can truncate those. So
 * for the rest of the term, the follower holds everything that any message reports as acknowledged.
 */
export function findRollback(
  log: RaftLog,
  leader: number,
  message: AppendEntries | Heartbeat,
): Rollback | undefined {
  const { acknowledged, term } = message;
  const conflict =
    (acknowledged && conflictAt(log, acknowledged)) ??
    (message.kind === "appendEntries" ? conflictIn(log, message) : undefined);
  if (conflict !== undefined) return { kind: "conflict", index: conflict, leader, term };
  // Without a report, a heartbeat still commits only what this node has acknowledged.
  const held = acknowledged ?? { index: message.kind === "heartbeat" ? message.commitIndex : 0, term: 0 };
  return lacks(log, held) ? { kind: "lost", index: held.index, leader, term } : undefined;
}

/** A position with term 0 has an unknown term. */
function lacks(log: RaftLog, { index, term }: LogPosition): boolean {
  if (index <= log.committed) return false;
  return index > log.lastIndex || (term !== 0 && log.term(index) !== term);
}

function conflictIn(log: RaftLog, append: AppendEntries): number | undefined {
  let conflict = conflictAt(log, { index: append.previousIndex, term: append.previousTerm });
  for (const entry of append.entries) {
    if (conflict !== undefined || entry.index > log.committed) break;
    conflict = conflictAt(log, entry);
  }
  return conflict;
}

/** Returns the index if the leader's entry at this position differs from the committed one. */
function conflictAt(log: RaftLog, { index, term }: LogPosition): number | undefined {
  if (index > log.committed || term === 0) return undefined;
  const own = log.term(index);
  // Terms never decrease, so a compacted entry's term is at most that of the log's start.
  return (own === undefined ? term > log.start.term : term !== own) ? index : undefined;
}
