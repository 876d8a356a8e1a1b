// The input of the health checks. The SDK's `Member`, `NodeStatus` and `NodeReport` satisfy these types, and
// document their fields; the console converts its JSON to them.
import type { Histogram } from "../histogram.ts";

export interface MemberInfo {
  readonly name: string;
  readonly memberId: string;
  readonly clientEndpoint: string;
  readonly learner: boolean;
  readonly format: number;
  readonly zone: string;
}

export interface StatusInfo {
  readonly name: string;
  readonly memberId: string;
  readonly clusterId: string;
  readonly historyId: string | undefined;
  readonly role: string;
  readonly term: number;
  readonly leaderId: string | undefined;
  readonly appliedIndex: number;
  readonly commitIndex: number;
  readonly stateHash: string;
  readonly version: string;
  readonly leaseCount: number;
  readonly unheard: boolean;
  readonly stalled?: boolean;
  readonly unreadyReason?: string | undefined;
  readonly conflicting?: boolean;
  readonly filesLost?: boolean;
  readonly diskLow: boolean;
  readonly memoryLow: boolean;
}

export interface ReportInfo {
  readonly time: Date;
  readonly heapShare: number | undefined;
  readonly diskFreeBytes: number | undefined;
  readonly diskMinBytes: number;
  readonly spaceBytes: number;
  readonly spaceBytesMax: number;
  readonly leasesMax: number;
  readonly retainedResultBytes?: number | undefined;
  readonly retainedResultBytesMax?: number | undefined;
  readonly clientWatches: number;
  readonly clientWatchesMax: number;
  readonly auditRecordsLost?: number | undefined;
  readonly readsWithoutMemory?: number | undefined;
  readonly logLinesDropped?: number | undefined;
  readonly consoleExposed?: boolean | undefined;
  readonly configurationWarnings?:
    | readonly { readonly check: string; readonly problem: string; readonly advice: string }[]
    | undefined;
  readonly certificates: readonly {
    readonly port: string;
    readonly expires: Date;
    readonly foreignRevocationLists?: boolean;
    readonly revoked?: number;
    readonly filesProblem?: string;
  }[];
  readonly turns: readonly { readonly cause: string; readonly cpuMs: number }[];
  readonly heartbeatMs: number | undefined;
  readonly electionTimeoutMs: number | undefined;
  readonly backups:
    | { readonly everyMs: number; readonly ageMs: number | undefined; readonly failing: boolean }
    | undefined;
  readonly logWrites: Histogram;
  readonly linkProblems?:
    | readonly { readonly peer: string; readonly address: string; readonly problem: string }[]
    | undefined;
  readonly logPendingMs?: number | undefined;
  readonly applyPendingMs?: number | undefined;
  readonly checkpointPendingMs?: number | undefined;
  readonly leaderships: readonly {
    readonly time: Date;
    readonly leader: string | undefined;
    readonly cause?: string | undefined;
    readonly reason: string;
  }[];
}

/** A node's clock offset from a common reference clock (positive if ahead), and the measurement error. */
export interface ClockOffset {
  readonly aheadMs: number;
  readonly errorMs: number;
}

/** The responses of one node. */
export interface NodeSurvey {
  /** Null for an unreachable endpoint whose member is unknown. */
  readonly name: string | null;
  /** "" for a member that has never joined. */
  readonly endpoint: string;
  /** Why the node is unreachable; null if it responded. */
  readonly problem: string | null;
  /** Undefined if the node is unreachable. */
  readonly status: StatusInfo | undefined;
  /** Undefined if the node is unreachable, or the caller lacks permission. */
  readonly report: ReportInfo | undefined;
  readonly clock: ClockOffset | undefined;
  /** Why the node rejected the caller's token; undefined if it did not. */
  readonly rejection?: string | undefined;
  /** Where it has failed to respond, if that is not `endpoint`. */
  readonly askedAt?: string | undefined;
  /**
   * Why a node that runs, as another one reports, does not respond to the caller. `isFault` is false if that
   * endpoint may just be meant for another network.
   */
  readonly clientProblem?:
    | { readonly endpoint: string; readonly problem: string; readonly isFault: boolean }
    | undefined;
}

/** A node that responds at its HTTP port, but has not opened its client port yet. */
export interface StartingNode {
  /** False if its certificate was rejected. */
  readonly isVerified: boolean;
  /** What it waits for, or why its certificate was rejected. */
  readonly reason: string;
}

/** The responses of all nodes at one moment. */
export interface ClusterSurvey {
  /** Empty if no node returned the member list. */
  readonly members: readonly MemberInfo[];
  readonly nodes: readonly NodeSurvey[];
  readonly leadership: Leadership;
  /** Configured endpoints that are unreachable and belong to no member. */
  readonly strangers: readonly string[];
  /** The unreachable endpoints whose node is known to be starting. */
  readonly starting?: ReadonlyMap<string, StartingNode>;
}

/**
 * The leader as reported by the reachable nodes, even if the caller cannot reach it. `not-begun` means that
 * the cluster is still bootstrapping: its initial members have not all connected to each other yet.
 */
export type Leadership =
  | { readonly state: "led"; readonly leader: string; readonly isReachable: boolean }
  | { readonly state: "leaderless" | "not-begun" };

/** Determines the leader. Identifies it by name, or by ID if the name is unknown. */
export function leadershipOf(members: readonly MemberInfo[], statuses: readonly StatusInfo[]): Leadership {
  const reached = statuses.find(({ role }) => role === "leader");
  if (reached !== undefined) return { state: "led", leader: reached.name, isReachable: true };
  const led = statuses.filter(({ unheard, leaderId }) => !unheard && leaderId !== undefined);
  const id = led.sort((a, b) => b.term - a.term)[0]?.leaderId;
  if (id !== undefined) {
    const leader = members.find(({ memberId }) => memberId === id)?.name ?? id;
    return { state: "led", leader, isReachable: false };
  }
  const hasBegun = statuses.length === 0 || statuses.some(({ historyId }) => historyId !== undefined);
  return { state: hasBegun ? "leaderless" : "not-begun" };
}

/** The name of a node, or its endpoint if the name is unknown. */
export function nameOf({ name, endpoint }: NodeSurvey): string {
  return name ?? endpoint;
}

export function isLeader({ status }: NodeSurvey): boolean {
  return status?.role === "leader";
}
