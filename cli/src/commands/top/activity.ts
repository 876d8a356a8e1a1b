import { countedSince, mergeHistograms, quantileMs } from "#common/histogram";
import type { DurationCounts, LeadershipChange, NodeReport } from "#sdk";
import type { NodeRole } from "../../cluster/cluster-view.ts";
import type { Survey, SurveyedNode } from "../../cluster/survey.ts";
import { type ApplicationActivity, applicationsOf } from "./applications.ts";

/** A node's activity between two polls. Fields that the node did not report are null. */
export interface NodeActivity {
  readonly name: string | null;
  readonly endpoint: string;
  readonly role: NodeRole;
  readonly operationsPerSecond: number | null;
  readonly failuresPerSecond: number | null;
  /** Median and 99th percentile operation latency, in milliseconds. */
  readonly p50Ms: number | null;
  readonly p99Ms: number | null;
  /** The 99th percentile of log write latency, in milliseconds. */
  readonly logWriteP99Ms: number | null;
  /** The number of log entries that the node has not applied yet. */
  readonly lag: number | null;
  readonly sessions: number | null;
  readonly watches: number | null;
  /** CPU usage in cores: 0.5 means half a core. */
  readonly processors: number | null;
  readonly memoryBytes: number | null;
}

/** A cluster's activity between two polls. */
export interface Activity {
  /** In ISO 8601. */
  readonly time: string;
  readonly leader: string | null;
  readonly term: number | null;
  readonly revision: number | null;
  readonly revisionsPerSecond: number | null;
  readonly keys: number | null;
  readonly leases: number | null;
  readonly spaceBytes: number | null;
  /** 0 for no limit. */
  readonly spaceBytesMax: number | null;
  readonly nodes: readonly NodeActivity[];
  /** Operation statistics across all nodes, the most frequent first. */
  readonly operations: readonly {
    readonly name: string;
    readonly perSecond: number;
    readonly p50Ms: number | null;
    readonly p99Ms: number | null;
  }[];
  /** The load of each application across all nodes, the busiest first. */
  readonly applications: readonly ApplicationActivity[];
  /** The running nodes whose load is missing from `applications`, and why. */
  readonly uncounted: readonly { readonly node: string; readonly reason: string }[];
  /** The latest leader changes, newest first. */
  readonly leaderships: readonly {
    readonly time: string;
    readonly term: number;
    readonly leader: string | null;
    readonly reason: string;
  }[];
}

/** Computes the cluster's activity between two surveys. */
export function activityBetween(before: Survey, now: Survey): Activity {
  const seconds = Math.max(0.001, (now.atMs - before.atMs) / 1_000);
  const earlier = (node: SurveyedNode): SurveyedNode | undefined =>
    before.nodes.find(({ name, endpoint }) => name === node.name && endpoint === node.endpoint);
  const committed = Math.max(0, ...now.nodes.map(({ status }) => status?.commitIndex ?? 0));
  // Prefer the leader's report. Without a leader, use the first node that returned a report.
  const leader = now.nodes.find(({ role }) => role === "leader");
  const reporter = leader ?? now.nodes.find(({ report }) => report !== undefined) ?? now.nodes[0];
  const revision = newest(now);
  const [status, report] = [reporter?.status, reporter?.report];
  const pairs = now.nodes.flatMap((node) => {
    const first = earlier(node)?.report;
    return first === undefined || node.report === undefined ? [] : [{ before: first, now: node.report }];
  });
  return {
    time: now.time.toISOString(),
    leader: leader?.name ?? null,
    term: status?.term ?? null,
    revision,
    revisionsPerSecond:
      revision === null ? null : perSecond(revision - (newest(before) ?? revision), seconds),
    keys: status?.keyCount ?? null,
    leases: status?.leaseCount ?? null,
    spaceBytes: report?.spaceBytes ?? null,
    spaceBytesMax: report?.spaceBytesMax ?? null,
    nodes: now.nodes.map((node) => nodeActivity(node, earlier(node)?.report, committed, seconds)),
    operations: operationsOf(now, earlier, seconds),
    applications: applicationsOf(pairs, seconds),
    uncounted: now.nodes.flatMap((node) => {
      const reason = whyUncounted(node, earlier(node));
      return reason === undefined ? [] : [{ node: node.name ?? node.endpoint, reason }];
    }),
    leaderships: (report?.leaderships ?? []).map(leadershipJson),
  };
}

function whyUncounted(
  { status, report }: SurveyedNode,
  before: SurveyedNode | undefined,
): string | undefined {
  if (status === undefined) return undefined;
  if (report === undefined) return "no report, which only administrators get";
  return before?.report === undefined ? "no earlier report" : undefined;
}

function newest({ nodes }: Survey): number | null {
  const revisions = nodes.flatMap(({ status }) => (status === undefined ? [] : [status.revision]));
  return revisions.length === 0 ? null : Math.max(...revisions);
}

function nodeActivity(
  { name, endpoint, role, status, report }: SurveyedNode,
  before: NodeReport | undefined,
  committed: number,
  seconds: number,
): NodeActivity {
  const rate = (counter: (report: NodeReport) => number): number | null => {
    if (report === undefined) return null;
    // Counters reset when the node restarts.
    const since = before !== undefined && before.uptimeMs <= report.uptimeMs ? counter(before) : 0;
    return perSecond(counter(report) - since, seconds);
  };
  const taken =
    report === undefined ? undefined : mergeHistograms(timed(report, before).map(([, counts]) => counts));
  return {
    name,
    endpoint,
    role,
    operationsPerSecond: rate(({ operations }) => total(operations)),
    failuresPerSecond: rate(({ failures }) => total(failures)),
    p50Ms: quantile(taken, 0.5),
    p99Ms: quantile(taken, 0.99),
    logWriteP99Ms: quantile(report && countedSince(report.logWrites, before?.logWrites), 0.99),
    lag: status === undefined ? null : Math.max(0, committed - status.appliedIndex),
    sessions: report?.sessionStreams ?? null,
    watches: status?.watchCount ?? null,
    processors: rate(({ cpuMs }) => cpuMs / 1_000),
    memoryBytes: report?.memoryBytes ?? null,
  };
}

/** Returns the latencies recorded since `before`, by operation name. */
function timed(report: NodeReport, before: NodeReport | undefined): [string, DurationCounts][] {
  return report.operations.map(({ name, durations }) => [
    name,
    countedSince(durations, before?.operations.find((each) => each.name === name)?.durations),
  ]);
}

function operationsOf(
  { nodes }: Survey,
  earlier: (node: SurveyedNode) => SurveyedNode | undefined,
  seconds: number,
): Activity["operations"] {
  const counts = new Map<string, number>();
  const durations = new Map<string, DurationCounts[]>();
  for (const node of nodes) {
    const { report } = node;
    const before = earlier(node)?.report;
    if (report === undefined) continue;
    for (const { name, count } of report.operations) {
      const since = before?.operations.find((each) => each.name === name)?.count ?? 0;
      counts.set(name, (counts.get(name) ?? 0) + (count >= since ? count - since : count));
    }
    for (const [name, taken] of timed(report, before)) {
      durations.getOrInsert(name, []).push(taken);
    }
  }
  return [...counts]
    .filter(([, count]) => count > 0)
    .sort(([, a], [, b]) => b - a)
    .map(([name, count]) => {
      const taken = mergeHistograms(durations.get(name) ?? []);
      const quantiles = { p50Ms: quantile(taken, 0.5), p99Ms: quantile(taken, 0.99) };
      return { name, perSecond: perSecond(count, seconds), ...quantiles };
    });
}

function total(counts: readonly { readonly count: number }[]): number {
  return counts.reduce((sum, { count }) => sum + count, 0);
}

function quantile(counts: DurationCounts | undefined, share: number): number | null {
  return (counts === undefined ? undefined : quantileMs(counts, share)) ?? null;
}

function perSecond(count: number, seconds: number): number {
  return Math.round((count / seconds) * 100) / 100;
}

function leadershipJson({ time, term, leader, reason }: LeadershipChange): Activity["leaderships"][number] {
  return { time: time.toISOString(), term, leader: leader ?? null, reason };
}
