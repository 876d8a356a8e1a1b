import { collectDefaultMetrics, Registry } from "prom-client";
import type { WireErrorCode } from "#proto";
import type { BackupReport } from "../node/backup-report.ts";
import { type Durations, durationBoundsMs } from "../node/durations.ts";
import type { Node } from "../node/node.ts";
import type { Tracer } from "../node/traces/tracer.ts";
import type { TurnMeter } from "./turn-meter.ts";

/** Statistics on client operations. */
interface OperationCounts {
  readonly counts: ReadonlyMap<string, number>;
  /** Failure counts by error code. */
  readonly failures: ReadonlyMap<WireErrorCode, number>;
  /**
   * The number of successful operations. It is counted directly, because "started minus failed" can decrease,
   * which Prometheus would treat as a counter reset.
   */
  readonly succeeded: number;
  readonly durations: ReadonlyMap<string, Durations>;
  /** Durations by operation stage. */
  readonly stages: ReadonlyMap<string, Durations>;
}

/** The sources of the metrics. */
export interface Measured {
  /** Quorate's version. */
  readonly version: string;
  readonly node: Node;
  readonly operations: OperationCounts;
  /** Requests that wait to start, and those rejected for overload. */
  readonly scheduler: { readonly queued: number; readonly shed: number };
  /** Connections rejected because there were too many, by port. */
  readonly rejectedConnections: ReadonlyMap<string, number>;
  /** Number of requests rejected by per-user limits, by limit. */
  readonly limitRejections: ReadonlyMap<string, number>;
  /** The budgets for unread responses, and the number of reads that they stalled. */
  readonly unread: Readonly<Record<"paged" | "spare" | "large", { readonly usedShare: number }>> & {
    readonly stalled: number;
  };
  /** Calls that were not admitted, by the code of their error. */
  readonly rejectedCalls: ReadonlyMap<string, number>;
  /** Returns the number of open session streams. */
  readonly sessions: () => number;
  /** When the certificates in use expire, in milliseconds since 1970, by their port. */
  readonly certificateExpiries: () => ReadonlyMap<string, number>;
  /** Whether the node rejects its clients until `--root-token-file` has taken effect. */
  readonly awaitsAuthentication?: () => boolean;
  /** Whether the console serves keys to other machines without authentication. */
  readonly isConsoleExposed?: () => boolean;
  /** Undefined if the node writes no log. */
  readonly logOutput?: { readonly dropped: number } | undefined;
  /** Undefined if there is no tracing. */
  readonly tracer?: Pick<Tracer, "dropped"> | undefined;
  /** Undefined if event-loop iterations are not measured. */
  readonly turns?: Pick<TurnMeter, "longest"> | undefined;
  /** Undefined if scheduled backups are disabled. */
  readonly backups?: { readonly report: BackupReport } | undefined;
}

/** One value of a metric, with its labels. */
type Sample = readonly [labels: Readonly<Record<string, string>>, value: number | Durations];

/** A metric, read on request. */
export interface MetricDefinition {
  readonly type: "gauge" | "counter" | "histogram";
  /** The metric's description, including its unit. */
  readonly help: string;
  readonly read: (measured: Measured) => number | readonly Sample[];
}

const flag = (value: boolean): number => (value ? 1 : 0);

/** Quorate's own metrics, by name without `quorate_`. prom-client adds those of the process. */
export const metricDefinitions = {
  build_info: {
    type: "gauge",
    help: "Always 1; the label contains the Quorate version",
    read: ({ version }) => [[{ version }, 1]],
  },
  ready: {
    type: "gauge",
    help: "1 while the node knows a leader and has caught up with it, unless it has yet to turn authentication on",
    read: ({ node, awaitsAuthentication }) => flag(node.readiness.ready && !awaitsAuthentication?.()),
  },
  has_leader: {
    type: "gauge",
    help: "1 while the node knows a leader",
    read: ({ node }) => flag(node.leader !== 0),
  },
  replication_stalled: {
    type: "gauge",
    help: "1 while the node receives the leader's heartbeats but not its log entries",
    read: ({ node }) => flag(node.status.stalled),
  },
  is_leader: {
    type: "gauge",
    help: "1 while the node is the leader",
    read: ({ node }) => flag(node.status.role === "leader"),
  },
  term: {
    type: "gauge",
    help: "The current Raft term, which increases with each election",
    read: ({ node }) => node.status.term,
  },
  leader_changes_total: {
    type: "counter",
    help: "Leader changes that the node has seen",
    read: ({ node }) => node.leadership.changes,
  },
  leader_preference_transfers_total: {
    type: "counter",
    help: "Leadership transfers from this node to a node of higher priority",
    read: ({ node }) => node.preference.transfers,
  },
  autopilot_promotions_total: {
    type: "counter",
    help: "Learners promoted automatically by this node as the leader",
    read: ({ node }) => node.autopilot.promotions,
  },
  autopilot_removals_total: {
    type: "counter",
    help: "Unreachable voters removed automatically by this node as the leader",
    read: ({ node }) => node.autopilot.removals,
  },
  autopilot_replacements_total: {
    type: "counter",
    help: "Members that lost their data and were replaced automatically by this node as the leader",
    read: ({ node }) => node.autopilot.replacements,
  },
  members: {
    type: "gauge",
    help: "Members of the cluster, voters and learners",
    read: ({ node }) => node.memberList.members().length,
  },
  zone_voters: {
    type: "gauge",
    help: "Voters by zone; the zone label is empty for voters without one",
    read: ({ node }) => {
      const voters = new Map<string, number>();
      for (const { role, record } of node.memberList.members()) {
        const zone = record?.placement?.zone ?? "";
        if (role === "voter") voters.set(zone, (voters.get(zone) ?? 0) + 1);
      }
      return Array.from(voters, ([zone, count]) => [{ zone }, count]);
    },
  },
  committed_index: {
    type: "gauge",
    help: "Index of the last log entry known to be committed",
    read: ({ node }) => node.status.commitIndex,
  },
  applied_index: {
    type: "gauge",
    help: "Index of the last applied log entry",
    read: ({ node }) => node.status.appliedIndex,
  },
  follower_lag_entries: {
    type: "gauge",
    help: "Replication lag in log entries, by member; reported by the leader",
    read: ({ node }) =>
      node.followers.map(({ id, matchIndex }) => [
        { member: node.memberName(id) ?? String(id) },
        Math.max(0, node.status.lastIndex - matchIndex),
      ]),
  },
  revision: {
    type: "gauge",
    help: "Current revision of the store",
    read: ({ node }) => node.machine.revision,
  },
  compacted_revision: {
    type: "gauge",
    help: "Revision up to which history is compacted",
    read: ({ node }) => node.machine.compactedRevision,
  },
  keys: { type: "gauge", help: "Number of keys", read: ({ node }) => node.machine.keyCount },
  space_bytes: {
    type: "gauge",
    help: "Bytes of keys, values and history",
    read: ({ node }) => node.machine.spaceBytes,
  },
  space_max_bytes: {
    type: "gauge",
    help: "Storage limit in bytes, above which puts are rejected; 0 for none",
    read: ({ node }) => node.machine.limits.spaceBytesMax,
  },
  console_exposed: {
    type: "gauge",
    help: "1 while the console serves keys to other machines without authentication",
    read: ({ isConsoleExposed }) => flag(isConsoleExposed?.() === true),
  },
  disk_low: {
    type: "gauge",
    help: "1 while free disk space is below --disk-space-min-bytes",
    read: ({ node }) => flag(node.disk.isLow),
  },
  data_files_lost: {
    type: "gauge",
    help: "1 while the node's log or state file is missing from its data directory",
    read: ({ node }) => flag(node.hasLostFiles),
  },
  memory_low: {
    type: "gauge",
    help: "1 while memory use exceeds 80% of the Node.js heap limit or of the container's memory limit",
    read: ({ node }) => flag(node.memory.isLow),
  },
  leases: {
    type: "gauge",
    help: "Number of leases, including sessions",
    read: ({ node }) => node.machine.leaseCount,
  },
  session_result_bytes: {
    type: "gauge",
    help: "Bytes of results that sessions retain for retries",
    read: ({ node }) => node.machine.roughResultBytes,
  },
  session_streams: {
    type: "gauge",
    help: "Sessions connected to this node",
    read: ({ sessions }) => sessions(),
  },
  watches: { type: "gauge", help: "Watches that this node serves", read: ({ node }) => node.watches.count },
  certificate_expiry_seconds: {
    type: "gauge",
    help: "Seconds until the certificate of a port or its CA expires, by port: client, peer or http; negative if it has expired",
    read: ({ certificateExpiries }) =>
      [...certificateExpiries()].map(([port, expiresMs]) => [{ port }, (expiresMs - Date.now()) / 1_000]),
  },
  backup_age_seconds: {
    type: "gauge",
    help: "Age in seconds of the newest backup, or the time since this node became leader if there is no backup; reported by a leader that takes backups",
    read: ({ backups }) => {
      const ageMs = backups?.report.ageMs;
      return ageMs === undefined ? [] : ageMs / 1_000;
    },
  },
  backup_interval_seconds: {
    type: "gauge",
    help: "Backup interval of a node that takes backups",
    read: ({ backups }) => (backups === undefined ? [] : backups.report.everyMs / 1_000),
  },
  backup_failures_total: {
    type: "counter",
    help: "Backups that failed at this node",
    read: ({ backups }) => (backups === undefined ? [] : backups.report.failures),
  },
  operations_total: {
    type: "counter",
    help: "Client operations received by this node, by kind",
    read: ({ operations }) => [...operations.counts].map(([operation, count]) => [{ operation }, count]),
  },
  operation_failures_total: {
    type: "counter",
    help: "Failed client operations, by error code",
    read: ({ operations }) => [...operations.failures].map(([code, count]) => [{ code }, count]),
  },
  connections_refused_total: {
    type: "counter",
    help: "Connections refused because of the connection limit, by port: client, peer or http",
    read: ({ rejectedConnections }) => [...rejectedConnections].map(([port, count]) => [{ port }, count]),
  },
  calls_refused_total: {
    type: "counter",
    help: "Calls rejected for lack of a valid token or administrator permissions, by code",
    read: ({ rejectedCalls }) => [...rejectedCalls].map(([code, count]) => [{ code }, count]),
  },
  requests_over_share_total: {
    type: "counter",
    help: "Requests rejected by a per-user limit, by limit: rate, in flight or answers (unread responses)",
    read: ({ limitRejections }) => [...limitRejections].map(([bound, count]) => [{ bound }, count]),
  },
  response_memory_used_ratio: {
    type: "gauge",
    help: "Part of each budget that unread responses take: paged, spare or large. Reads can wait from 0.5",
    read: ({ unread }) =>
      (["paged", "spare", "large"] as const).map((budget) => [{ budget }, unread[budget].usedShare]),
  },
  response_memory_stalls_total: {
    type: "counter",
    help: "Reads stalled because the unread responses of other connections fill their budget",
    read: ({ unread }) => unread.stalled,
  },
  log_lines_dropped_total: {
    type: "counter",
    help: "Log lines dropped because stderr was not read, or could not be written",
    read: ({ logOutput }) => logOutput?.dropped ?? 0,
  },
  requests_queued: {
    type: "gauge",
    help: "Requests that wait to start because this node is at its capacity",
    read: ({ scheduler }) => scheduler.queued,
  },
  requests_shed_total: {
    type: "counter",
    help: "Requests rejected with OVERLOADED because this node could not start them in time",
    read: ({ scheduler }) => scheduler.shed,
  },
  operation_duration_seconds: {
    type: "histogram",
    help: "Operation latency in seconds, by kind; one operation in 16 is sampled",
    read: ({ operations }) => [...operations.durations].map(([operation, taken]) => [{ operation }, taken]),
  },
  operation_stage_duration_seconds: {
    type: "histogram",
    help: "Seconds that sampled operations spent in each stage: queue, commit and apply for writes, confirm and read for reads",
    read: ({ operations }) => [...operations.stages].map(([stage, taken]) => [{ stage }, taken]),
  },
  peer_round_trip_seconds: {
    type: "histogram",
    help: "Heartbeat round-trip time in seconds, by member; reported by the leader",
    read: ({ node }) =>
      [...node.roundTrips.durations].map(([id, taken]) => [
        { member: node.memberName(id) ?? String(id) },
        taken,
      ]),
  },
  state_write_duration_seconds: {
    type: "histogram",
    help: "Duration of background writes to the state file, without their sync",
    read: ({ node }) => [[{}, node.stateWriteTimes]],
  },
  apply_pending_seconds: {
    type: "gauge",
    help: "Seconds for which the oldest committed entry has waited to be applied; 0 if there is none",
    read: ({ node }) => node.stateProgress.applyPendingMs / 1_000,
  },
  checkpoint_pending_seconds: {
    type: "gauge",
    help: "Seconds for which applied entries have waited for a complete checkpoint of state.db; 0 if there are none",
    read: ({ node }) => node.stateProgress.checkpointPendingMs / 1_000,
  },
  log_pending_seconds: {
    type: "gauge",
    help: "Seconds for which the oldest unsynced change of the log has waited for the disk; 0 if there is none",
    read: ({ node }) => node.logPendingMs / 1_000,
  },
  log_write_duration_seconds: {
    type: "histogram",
    help: "Duration of writes to the log, fdatasync included",
    read: ({ node }) => [[{}, node.logWriteTimes]],
  },
  longest_turn_seconds: {
    type: "gauge",
    help: "CPU time of the longest event-loop iteration in the last ten minutes or more, by cause; the label value collector means garbage collection",
    read: ({ turns }) => [...(turns?.longest ?? [])].map(([cause, ms]) => [{ cause }, ms / 1_000]),
  },
  trace_spans_dropped_total: {
    type: "counter",
    help: "Spans dropped because the collector did not accept them in time",
    read: ({ tracer }) => tracer?.dropped ?? 0,
  },
} as const satisfies Readonly<Record<string, MetricDefinition>>;

let registry: Registry | undefined;

/**
 * Renders all metrics in the Prometheus format, including `others`, whose names get no prefix. Collection of
 * process metrics starts with the first call.
 */
export async function renderMetrics(
  measured: Measured,
  others: Readonly<Record<string, MetricDefinition>> = {},
): Promise<string> {
  if (registry === undefined) {
    registry = new Registry();
    collectDefaultMetrics({ register: registry });
  }
  const own: readonly (readonly [string, MetricDefinition])[] = Object.entries(metricDefinitions);
  const named = [...own.map(([name, each]) => [`quorate_${name}`, each] as const), ...Object.entries(others)];
  const lines = named.flatMap(([name, { type, help, read }]) => {
    const value = read(measured);
    const samples = typeof value === "number" ? ([[{}, value]] as const) : value;
    return [
      `# HELP ${name} ${help}`,
      `# TYPE ${name} ${type}`,
      ...samples.flatMap(([labels, each]) =>
        typeof each === "number" ? [line(name, labels, each)] : histogram(name, labels, each),
      ),
    ];
  });
  // prom-client names three gauges like counters, which Prometheus's linter rejects. Left untyped, they pass
  // and keep their names.
  const processMetrics = (await registry.metrics()).replace(/^(# TYPE \S+_total) gauge$/gm, "$1 untyped");
  return `${lines.join("\n")}\n${processMetrics}`;
}

function histogram(name: string, labels: Readonly<Record<string, string>>, taken: Durations): string[] {
  let count = 0;
  const buckets = taken.counts.map((each, at) => {
    count += each;
    const boundMs = durationBoundsMs[at];
    const le = boundMs === undefined ? "+Inf" : String(boundMs / 1_000);
    return line(`${name}_bucket`, { ...labels, le }, count);
  });
  return [...buckets, line(`${name}_sum`, labels, taken.sumMs / 1_000), line(`${name}_count`, labels, count)];
}

function line(name: string, labels: Readonly<Record<string, string>>, value: number): string {
  const shown = Object.entries(labels).map(([label, text]) => `${label}=${JSON.stringify(text)}`);
  return `${name}${shown.length === 0 ? "" : `{${shown.join()}}`} ${value}`;
}
