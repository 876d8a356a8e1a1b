import type { DurationsReport, ReportResponse } from "#proto";
import { type NodeLoad, nodeLoad } from "./node-load.ts";

/** A histogram of durations. */
export interface DurationCounts {
  /** Upper bounds of the buckets in milliseconds, ascending. */
  readonly boundsMs: readonly number[];
  /** The count of each bucket, not cumulative; the last one is for durations above all bounds. */
  readonly counts: readonly number[];
}

/** The scheduled backups that a node takes while it is the leader. */
export interface BackupStatus {
  /** Interval in milliseconds. */
  readonly everyMs: number;
  /**
   * Milliseconds since the latest backup started or, if there is none, since the node became the leader.
   * Undefined while the node is not the leader.
   */
  readonly ageMs: number | undefined;
  /** The number of failed backups since the node started. */
  readonly failures: number;
  /** Whether the latest backup failed. */
  readonly failing: boolean;
}

/** A leader change observed by the node. */
export interface LeadershipChange {
  /** When the node observed the change, by its own clock. */
  readonly time: Date;
  readonly term: number;
  /** Name of the leader; undefined when there was none. */
  readonly leader: string | undefined;
  /** A human-readable reason for the change, as far as the node knows it. */
  readonly reason: string;
  /**
   * The reason as a code: `start`, `silence`, `disconnection`, `transfer`, `isolation`, `stall` or `rival`.
   */
  readonly cause?: string;
}

/** A node's health, and its activity since it started. */
export interface NodeReport {
  /** The node's wall-clock time. */
  readonly time: Date;
  /** The node's uptime, in milliseconds. */
  readonly uptimeMs: number;
  /** The node's total CPU time, in milliseconds. */
  readonly cpuMs: number;
  /** Resident memory of its process, in bytes. */
  readonly memoryBytes: number;
  /** The fraction of the heap used by live objects, from 0 to 1. Undefined if not yet known. */
  readonly heapShare: number | undefined;
  /** Free bytes on the disk of its data directory; undefined if the node does not check. */
  readonly diskFreeBytes: number | undefined;
  /** The required minimum of free disk space, in bytes; 0 for none. */
  readonly diskMinBytes: number;
  /** Bytes of keys, values and history. */
  readonly spaceBytes: number;
  /**
   * The limit for `spaceBytes`; 0 for none. The special value 1 means that puts are rejected because too many
   * nodes are low on disk space or memory.
   */
  readonly spaceBytesMax: number;
  /** Limit on the number of leases, sessions included. */
  readonly leasesMax: number;
  /** The number of sessions connected to the node. */
  readonly sessionStreams: number;
  /** The highest number of watches on one connection, and the limit per connection. */
  readonly clientWatches: number;
  readonly clientWatchesMax: number;
  /** Bytes of results that sessions retain for retries. */
  readonly retainedResultBytes?: number;
  /** The bytes of retained results above which the node rejects writes that return large values. */
  readonly retainedResultBytesMax?: number;
  /** The number of audit records lost since the node last wrote one successfully; absent if none. */
  readonly auditRecordsLost?: number;
  /** Reads stalled because unread responses filled their memory; absent after five minutes without one. */
  readonly readsWithoutMemory?: number;
  /** The number of log lines dropped since the node's log output last caught up; absent if none. */
  readonly logLinesDropped?: number;
  /** True if its console serves keys to other machines without authentication; otherwise absent. */
  readonly consoleExposed?: boolean;
  /**
   * What the node lacks for production, such as TLS on a port that is open to the network. `check` is a
   * stable name; the texts may change.
   */
  readonly configurationWarnings?: readonly {
    readonly check: string;
    readonly problem: string;
    readonly advice: string;
  }[];
  /** Its certificates, by port: client, peer or http. */
  readonly certificates: readonly {
    readonly port: string;
    readonly expires: Date;
    /** Set if the port has revocation lists, but none of them is from a trusted CA. */
    readonly foreignRevocationLists?: true;
    /**
     * Number of certificates in its revocation lists; absent if the port does not request client
     * certificates.
     */
    readonly revoked?: number;
    /** The error from reloading the port's TLS files, if any. The port keeps using the last valid files. */
    readonly filesProblem?: string;
  }[];
  /**
   * The longest event-loop iterations over at least the last ten minutes, in milliseconds of CPU time. They
   * are grouped by main cause, such as `apply`, `reads` or `collector` (garbage collection). Such an
   * iteration delays every request to the node.
   */
  readonly turns: readonly { readonly cause: string; readonly cpuMs: number }[];
  /** Its `--heartbeat-ms` and `--election-timeout-ms`; undefined for versions that do not report them. */
  readonly heartbeatMs: number | undefined;
  readonly electionTimeoutMs: number | undefined;
  /** The state of scheduled backups; undefined if none are configured. */
  readonly backups: BackupStatus | undefined;
  /** Client requests by operation, with the latency of a sample of them. */
  readonly operations: readonly {
    readonly name: string;
    readonly count: number;
    readonly durations: DurationCounts;
  }[];
  /** Operations that failed, by error code. */
  readonly failures: readonly { readonly code: string; readonly count: number }[];
  /** The latency of log writes, including fdatasync. */
  readonly logWrites: DurationCounts;
  /** The age of the oldest unsynced log write, in milliseconds. Absent if the log is fully synced. */
  readonly logPendingMs?: number;
  /**
   * How long the oldest committed but unapplied entry has been waiting, in milliseconds. Absent if there is
   * none.
   */
  readonly applyPendingMs?: number;
  /**
   * How long applied entries have been waiting for a state checkpoint, in milliseconds. Absent if none are
   * waiting.
   */
  readonly checkpointPendingMs?: number;
  /** The members that the node cannot connect to, by name, and why. Absent if there are none. */
  readonly linkProblems?: readonly {
    readonly peer: string;
    readonly address: string;
    readonly problem: string;
  }[];
  /** Calls and bytes by application and user, since the node started. */
  readonly load?: NodeLoad;
  /** The latest changes of leader, newest first. */
  readonly leaderships: readonly LeadershipChange[];
}

export function nodeReport(response: ReportResponse): NodeReport {
  const { backups, diskFreeBytes, heapShare } = response;
  return {
    time: new Date(Number(response.timeMs)),
    uptimeMs: Number(response.uptimeMs),
    cpuMs: Number(response.cpuMs),
    memoryBytes: Number(response.memoryBytes),
    heapShare: heapShare === undefined ? undefined : heapShare / 1_000,
    diskFreeBytes: diskFreeBytes === 0n ? undefined : Number(diskFreeBytes),
    diskMinBytes: Number(response.diskMinBytes),
    spaceBytes: Number(response.spaceBytes),
    spaceBytesMax: Number(response.spaceBytesMax),
    leasesMax: Number(response.leasesMax),
    sessionStreams: Number(response.sessionStreams),
    clientWatches: Number(response.clientWatches),
    clientWatchesMax: Number(response.clientWatchesMax),
    ...(response.retainedResultBytesMax !== undefined && {
      retainedResultBytes: Number(response.retainedResultBytes),
      retainedResultBytesMax: Number(response.retainedResultBytesMax),
    }),
    ...(response.consoleExposed === true ? { consoleExposed: true } : {}),
    ...(response.configuration && {
      configurationWarnings: response.configuration.warnings.map(({ check, problem, advice }) => ({
        check,
        problem,
        advice,
      })),
    }),
    ...(response.auditRecordsLost === undefined
      ? {}
      : { auditRecordsLost: Number(response.auditRecordsLost) }),
    ...(response.readsWithoutMemory !== undefined && {
      readsWithoutMemory: Number(response.readsWithoutMemory),
    }),
    ...(response.logLinesDropped !== undefined && { logLinesDropped: Number(response.logLinesDropped) }),
    certificates: response.certificates.map(
      ({ port, expiresMs, foreignRevocationLists, revoked, filesProblem }) => ({
        port,
        expires: new Date(Number(expiresMs)),
        ...(foreignRevocationLists === true ? { foreignRevocationLists } : {}),
        ...(revoked === undefined ? {} : { revoked }),
        ...(filesProblem === undefined ? {} : { filesProblem }),
      }),
    ),
    turns: response.turns.map(({ cause, cpuUs }) => ({ cause, cpuMs: Number(cpuUs) / 1_000 })),
    heartbeatMs: response.heartbeatMs || undefined,
    electionTimeoutMs: response.electionTimeoutMs || undefined,
    backups:
      backups === undefined
        ? undefined
        : {
            everyMs: Number(backups.everyMs),
            ageMs: backups.ageMs === undefined ? undefined : Number(backups.ageMs),
            failures: Number(backups.failures),
            failing: backups.failing,
          },
    operations: response.operations.map(({ name, count, durations }) => {
      return { name, count: Number(count), durations: durationCounts(durations) };
    }),
    failures: response.failures.map(({ code, count }) => ({ code, count: Number(count) })),
    ...(response.applyPendingMs === undefined ? {} : { applyPendingMs: Number(response.applyPendingMs) }),
    ...(response.checkpointPendingMs === undefined
      ? {}
      : { checkpointPendingMs: Number(response.checkpointPendingMs) }),
    ...(response.links && {
      linkProblems: response.links.problems.map(({ peer, address, problem }) => ({ peer, address, problem })),
    }),
    ...(response.logPendingMs === undefined ? {} : { logPendingMs: Number(response.logPendingMs) }),
    logWrites: durationCounts(response.logWrites),
    ...(response.load && { load: nodeLoad(response.load) }),
    leaderships: response.leaderships.map(({ timeMs, term, leader, reason, cause }) => {
      const change = {
        time: new Date(Number(timeMs)),
        term: Number(term),
        leader: leader || undefined,
        reason,
      };
      return cause === "" ? change : { ...change, cause };
    }),
  };
}

function durationCounts(durations: DurationsReport | undefined): DurationCounts {
  return {
    boundsMs: (durations?.boundsUs ?? []).map((bound) => Number(bound) / 1_000),
    counts: (durations?.counts ?? []).map(Number),
  };
}
