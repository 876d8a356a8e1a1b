import { Role, type StatusResponse } from "#proto";
import { hexId } from "./member.ts";

/** A node's role in the cluster. */
export type NodeRole = "follower" | "candidate" | "leader" | "learner" | "unknown";

/** The status reported by a node. */
export interface NodeStatus {
  readonly name: string;
  /** The node's ID, as 16 hexadecimal digits. */
  readonly memberId: string;
  /** The cluster's ID, as 16 hexadecimal digits. */
  readonly clusterId: string;
  /** The node's history ID, as 16 hexadecimal digits; undefined if it has none yet. */
  readonly historyId: string | undefined;
  /** The history IDs of the clusters from which this one was restored or recovered, the latest first, if any. */
  readonly continues?: readonly string[];
  /** The endpoint it advertises to clients. */
  readonly endpoint: string;
  readonly role: NodeRole;
  /** Its current Raft term. */
  readonly term: number;
  /** The ID of the leader that it follows; undefined if it has none. */
  readonly leaderId: string | undefined;
  /** The store's revision at the node. */
  readonly revision: number;
  /** The compacted revision: the oldest that can still be read or watched from. */
  readonly compactedRevision: number;
  /** Index of the last log entry it applied. */
  readonly appliedIndex: number;
  /** Index of the last log entry it knows to be committed. */
  readonly commitIndex: number;
  /**
   * The hash of the state at `appliedIndex`. Nodes at the same applied index have the same hash. Empty for
   * non-administrators while authentication is enabled, and on a node that is still joining.
   */
  readonly stateHash: string;
  /** The server's version. */
  readonly version: string;
  /** The time on the node's clock, in milliseconds since 1970. Compare `Entry.timeMs` with this. */
  readonly timeMs: number;
  readonly keyCount: number;
  /** The number of leases, including sessions. */
  readonly leaseCount: number;
  /** Index of the first entry still in its log. */
  readonly logFirstIndex: number;
  readonly watchCount: number;
  /**
   * The node receives the leader's messages, but the leader does not receive the node's. The node rejects
   * requests that need the leader.
   */
  readonly unheard: boolean;
  /**
   * The node receives the leader's heartbeats but not its log entries. It rejects requests that need the
   * leader.
   */
  readonly stalled?: boolean;
  /** Why the node cannot serve current data. Absent if it can, or if its version does not report this. */
  readonly unreadyReason?: string;
  /**
   * Present and true if the node holds committed entries that the leader lacks, because the other members
   * run on older copies of their data.
   */
  readonly conflicting?: boolean;
  /** True if its log or state file was deleted, moved or replaced, so that it acknowledges no writes. */
  readonly filesLost?: boolean;
  /** The disk of its data directory is almost full. Free some space, or puts will soon be rejected. */
  readonly diskLow: boolean;
  /** The process is close to its memory limit. As with a full disk, puts will soon be rejected. */
  readonly memoryLow: boolean;
}

function roleOf(role: Role): NodeRole {
  switch (role) {
    case Role.FOLLOWER:
      return "follower";
    case Role.CANDIDATE:
      return "candidate";
    case Role.LEADER:
      return "leader";
    case Role.LEARNER:
      return "learner";
    default:
      return "unknown";
  }
}

export function nodeStatus(response: StatusResponse): NodeStatus {
  return {
    name: response.name,
    memberId: hexId(response.memberId),
    clusterId: hexId(response.clusterId),
    historyId: response.historyId === "" ? undefined : response.historyId,
    ...(response.continues.length > 0 && { continues: response.continues }),
    endpoint: response.endpoint,
    role: roleOf(response.role),
    term: Number(response.term),
    leaderId: response.leaderId === 0n ? undefined : hexId(response.leaderId),
    revision: Number(response.revision),
    compactedRevision: Number(response.compactedRevision),
    appliedIndex: Number(response.appliedIndex),
    commitIndex: Number(response.commitIndex),
    stateHash: response.stateHash,
    version: response.version,
    timeMs: Number(response.timeMs),
    keyCount: Number(response.keyCount),
    leaseCount: Number(response.leaseCount),
    logFirstIndex: Number(response.logFirstIndex),
    watchCount: Number(response.watchCount),
    unheard: response.unheard,
    stalled: response.stalled,
    ...(response.unreadyReason === "" ? {} : { unreadyReason: response.unreadyReason }),
    ...(response.filesLost === true ? { filesLost: true } : {}),
    ...(response.conflicting ? { conflicting: true } : {}),
    diskLow: response.diskLow,
    memoryLow: response.memoryLow,
  };
}
