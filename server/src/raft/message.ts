import type { LogEntry, LogPosition } from "./entry.ts";
import type { ConfigurationAt } from "./members/configuration.ts";

/** The messages between nodes. The sender's id is passed separately. */
export type Message =
  | AppendEntries
  | AppendEntriesResult
  | Heartbeat
  | HeartbeatResult
  | RequestVote
  | RequestVoteResult
  | ReadIndexRequest
  | ReadIndexResult
  | InstallSnapshot
  | TimeoutNow;

/** Raft paper, section 5.3. */
export interface AppendEntries {
  readonly kind: "appendEntries";
  readonly term: number;
  readonly previousIndex: number;
  readonly previousTerm: number;
  readonly commitIndex: number;
  readonly entries: readonly LogEntry[];
  /** As in a heartbeat. Only a probe carries it, because the leader probes every follower that reconnects. */
  readonly acknowledged?: LogPosition | undefined;
}

export interface AppendEntriesResult {
  readonly kind: "appendEntriesResult";
  readonly term: number;
  readonly rejected: boolean;
  /** Accepted: the last index known to match. Rejected: the `previousIndex` that did not match. */
  readonly index: number;
  /** Rejected: the last index at which the logs may match, and the term there. */
  readonly hintIndex: number;
  readonly hintTerm: number;
}

export interface Heartbeat {
  readonly kind: "heartbeat";
  readonly term: number;
  readonly commitIndex: number;
  /** The newest read round that a response to this heartbeat confirms. */
  readonly readRound: number;
  /** `tick` of the last HeartbeatResult that the leader received from this follower, 0 for none in this term. */
  readonly heardTick: number;
  /** The entries of the leader do not reach this follower. */
  readonly stalled?: boolean;
  /**
   * The last entry that this follower has acknowledged in this term, by which it detects a rollback of its
   * disk. The term is 0 if the leader has compacted the entry. Undefined for none.
   */
  readonly acknowledged?: LogPosition | undefined;
}

export interface HeartbeatResult {
  readonly kind: "heartbeatResult";
  readonly term: number;
  readonly readRound: number;
  /**
   * When the follower sent this, for the leader to echo: a positive number that only the follower can
   * interpret.
   */
  readonly tick: number;
}

/** Raft paper, section 5.2; as a pre-vote, thesis section 9.6. */
export interface RequestVote {
  readonly kind: "requestVote";
  readonly term: number;
  readonly preVote: boolean;
  /**
   * Set if the leader requested this election. Voters then consider the request even though they have a live
   * leader (thesis, section 4.2.3).
   */
  readonly transfer: boolean;
  readonly lastIndex: number;
  readonly lastTerm: number;
}

export interface RequestVoteResult {
  readonly kind: "requestVoteResult";
  /** For a granted pre-vote, the requested term; otherwise the voter's. */
  readonly term: number;
  readonly preVote: boolean;
  readonly granted: boolean;
}

/** A follower asks its leader for a read index, thesis section 6.4. `context` is never used twice. */
export interface ReadIndexRequest {
  readonly kind: "readIndex";
  readonly context: number;
}

export interface ReadIndexResult {
  readonly kind: "readIndexResult";
  readonly context: number;
  readonly index: number;
  /** Set if the responder is not the leader or cannot confirm its leadership. */
  readonly rejected: boolean;
}

/**
 * A snapshot from the leader of `term`, covering the log up to `lastIndex`, was received in full. Its content
 * is committed, so it is accepted even after that leader's term.
 */
export interface InstallSnapshot {
  readonly kind: "installSnapshot";
  readonly term: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** The configuration in effect at `lastIndex`. */
  readonly configuration: ConfigurationAt;
}

/** Tells the target of a leadership transfer to start an election immediately (thesis, section 3.10). */
export interface TimeoutNow {
  readonly kind: "timeoutNow";
  readonly term: number;
}

/** A message to send. */
export interface Outgoing {
  readonly to: number;
  readonly message: Message;
}
