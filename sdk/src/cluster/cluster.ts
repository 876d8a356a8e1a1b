import type { CallOptions } from "../process/call-options.ts";
import type { AuditOptions, AuditPage } from "./audit-page.ts";
import type { ImportBatch } from "./import-batch.ts";
import type { Member } from "./member.ts";
import type { NodeReport } from "./node-report.ts";
import type { NodeStatus } from "./node-status.ts";
import type { SurveyedMember, SurveyOptions } from "./surveyed-member.ts";

/** The lowest severity that a node logs; with `silent` it logs nothing. */
export type LogLevel = "trace" | "debug" | "info" | "warn" | "error" | "fatal" | "silent";

/**
 * Cluster administration. Changes can be sent to any node, and resolve once they are committed and applied on
 * that node. They reject with MembershipRefused if the change is not currently possible; the message says
 * why.
 *
 * ```ts
 * await quorate.addMember("n4", "10.0.0.4:7401");
 * // … start the node with --name n4 --join, and wait until it has caught up …
 * await quorate.promoteMember("n4");
 * ```
 */
export interface Cluster {
  /** Returns the local status of the node at `endpoint`, or of any reachable node. Works without a quorum. */
  status(endpoint?: string, options?: CallOptions): Promise<NodeStatus>;
  /**
   * Returns the health and statistics of the node at `endpoint`, or of any reachable node. Requires an
   * administrator if authentication is enabled. Works without a quorum.
   */
  report(endpoint?: string, options?: CallOptions): Promise<NodeReport>;
  /**
   * Returns the status of every member, as the node at `endpoint`, or any reachable node, obtains it from them.
   * The client need not reach the others. Works without a quorum.
   */
  survey(endpoint?: string, options?: SurveyOptions): Promise<SurveyedMember[]>;
  /**
   * Returns the log level of the node at `endpoint`, or of any reachable node. If `level` is given, sets it
   * until the node restarts. Requires an administrator if authentication is enabled.
   */
  logLevel(level?: LogLevel, endpoint?: string, options?: CallOptions): Promise<LogLevel>;
  /**
   * Searches one node's audit log for the changes of a key. A node records only the calls that it has received
   * itself. Requires an administrator if authentication is enabled. Works without a quorum.
   */
  audit(path: string, options?: AuditOptions): Promise<AuditPage>;
  /**
   * Returns the times of a sample of the revisions that have not been compacted, in ascending order, from the
   * node at `endpoint` or any reachable node. Works without a quorum. Each entry and event has its own `timeMs`.
   */
  timeline(endpoint?: string, options?: CallOptions): Promise<TimelineMark[]>;
  /**
   * Lists the members, and adds their endpoints to those that the client uses. The list is linearizable if a
   * quorum responds within half a second; otherwise it is the one that the node knows.
   */
  members(options?: CallOptions): Promise<Member[]>;
  /**
   * Adds a member as a learner, which the other members will connect to at `peerAddress`. Idempotent: an
   * existing member with that name and address is returned unchanged.
   */
  addMember(name: string, peerAddress: string, options?: CallOptions): Promise<Member>;
  /**
   * Promotes a learner, given by name or ID, to a voter. Rejects until the learner has caught up with the
   * log.
   */
  promoteMember(member: string, options?: CallOptions): Promise<Member>;
  /**
   * Changes the peer address of a member, given by name or ID. Restart its node at the new address
   * afterwards. Rejects if the other running voters would not form a quorum. Idempotent.
   */
  updateMember(member: string, peerAddress: string, options?: CallOptions): Promise<Member>;
  /**
   * Replaces a member that has lost its data, given by name or ID. Resolves to a learner with the same name
   * and peer address, and a new ID. Rejects while the member is running.
   */
  replaceMember(member: string, options?: CallOptions): Promise<Member>;
  /**
   * Permanently removes a member, given by name or ID. Rejects if the remaining members would not form a
   * quorum.
   */
  removeMember(member: string, options?: CallOptions): Promise<void>;
  /**
   * Transfers leadership to a voter, given by name or ID, or to one that the leader chooses. Resolves with
   * the new leader. Rejects with OutcomeUnknown if the transfer may have happened or may still happen; call
   * `members` to find the leader.
   */
  transferLeadership(member?: string, options?: CallOptions): Promise<Member>;
  /**
   * Raises the store's revision to at least `revision` (at most 2^52), and marks all earlier revisions as
   * compacted. Resolves with the resulting revision. This is used after a restore, so that revisions from the
   * old cluster fail with Compacted and its fencing tokens are lower than all new ones. Idempotent.
   */
  raiseRevision(revision: number, options?: RaiseRevisionOptions): Promise<number>;
  /**
   * Atomically writes keys and leases from another store, preserving their revisions, versions and IDs.
   * Resolves with the store's new revision, `batch.revision + 1`. This compacts all history and ends all
   * watches with Compacted, so use it only before clients connect. Rejects with Compacted if the store has
   * already reached `batch.revision`; retry the batch with a higher one. Requires an administrator.
   */
  importBatch(batch: ImportBatch, options?: CallOptions): Promise<number>;
  /**
   * Downloads a physical backup, which includes every write acknowledged before the iteration starts. The
   * pieces, in order, are the file that `quorate snapshot verify` and `restore` read. `timeoutMs` limits each
   * wait for the node, not the whole download. Leaving the loop cancels it, and so does reading nothing for a
   * minute. Requires an administrator if the cluster has one.
   */
  saveSnapshot(options?: CallOptions): AsyncIterableIterator<SnapshotPiece>;
}

/** A part of a snapshot file. */
export interface SnapshotPiece {
  /** The next bytes of the file. */
  readonly data: Uint8Array;
  /** The size of the whole file. */
  readonly totalBytes: number;
}

/** A revision and its time. */
export interface TimelineMark {
  /** The revision. */
  readonly revision: number;
  /** See `Entry.timeMs`. */
  readonly timeMs: number;
  /** Whether the revisions since the previous mark may be much older than this one. */
  readonly afterGap: boolean;
}

/** Options of `raiseRevision`. */
export interface RaiseRevisionOptions extends CallOptions {
  /**
   * History IDs that this cluster continues from now on, the latest first. The readers and registrations of
   * their clients then move here, so pass them only once a restore is complete.
   */
  readonly continues?: readonly string[];
}
