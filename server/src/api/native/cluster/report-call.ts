import { create, type MessageInitShape } from "@bufbuild/protobuf";
import type { LoadCounts } from "#common/load-counts";
import type { CertificateReport, ClusterService, ConfigurationWarning } from "#proto";
import { type DurationsReportSchema, type LoadReport, LoadReportSchema, ReportResponseSchema } from "#proto";
import { bounds } from "../../../bounds.ts";
import type { BackupReport } from "../../../node/backup-report.ts";
import { type Durations, durationBoundsMs } from "../../../node/durations.ts";
import { retainedBytesMax } from "../../../operations/limits/retained-results.ts";
import type { NodeInfo } from "../../../operations/node-info.ts";
import type { LoadMeter } from "../../../operations/observers/load-meter.ts";
import type { StateReader, StateView } from "../../../operations/state-reader.ts";
import type { ServerOptions } from "../../../options/server-options.ts";
import { leaseBounds } from "../../../state-machine/index.ts";
import type { Method } from "../method.ts";

/** The data sources from which a node's report is built. */
export interface Reported {
  readonly node: Pick<
    NodeInfo,
    "disk" | "memory" | "logWriteTimes" | "logPendingMs" | "stateProgress" | "linkProblems" | "leadership"
  >;
  readonly timing: Pick<ServerOptions, "heartbeatMs" | "electionTimeoutMs">;
  readonly operations: {
    readonly counts: ReadonlyMap<string, number>;
    /** Failure counts by error code. */
    readonly failures: ReadonlyMap<string, number>;
    readonly durations: ReadonlyMap<string, Durations>;
  };
  /** Returns the number of open session streams. */
  readonly sessions: () => number;
  /** The largest number of watches on one stream. */
  readonly streamWatches: () => number;
  /** When the certificates in use expire, in milliseconds since 1970, by port. */
  readonly certificateExpiries: () => ReadonlyMap<string, number>;
  /** Undefined if there is no audit log. */
  readonly auditSink?: { readonly lost?: number } | undefined;
  /** Undefined if the node writes no log. */
  readonly logOutput?: { readonly droppedInOutage: number } | undefined;
  readonly unread: { readonly recentlyStalled: number };
  /** Whether the console serves keys to other machines without authentication. */
  readonly isConsoleExposed: () => boolean;
  /** What the node lacks for production. */
  readonly checklist: { readonly warnings: Pick<ConfigurationWarning, "check" | "problem" | "advice">[] };
  /** Returns the status of a port's TLS files. */
  readonly filesOf: (
    port: string,
  ) => Partial<Pick<CertificateReport, "foreignRevocationLists" | "revoked" | "filesProblem">>;
  /**
   * Durations in milliseconds of the longest recent event-loop iterations, by cause. Undefined if they are
   * not measured.
   */
  readonly turns?: { readonly longest: ReadonlyMap<string, number> } | undefined;
  /** Undefined if the node makes no backups. */
  readonly backups?: { readonly report: BackupReport } | undefined;
}

/** Reports the node's condition to an administrator. `reported` returns undefined while it starts. */
export function reportCall(
  state: StateReader,
  load: LoadMeter,
  reported: () => Reported | undefined,
): Method<typeof ClusterService.method.report> {
  return () =>
    state.afterApply((view) => {
      const known = reported();
      return create(
        ReportResponseSchema,
        known === undefined ? {} : { ...reportOf(known, view), load: loadReport(load) },
      );
    });
}

/** Builds the node's report. */
export function reportOf(reported: Reported, view: StateView): MessageInitShape<typeof ReportResponseSchema> {
  const { node, timing, operations, sessions, streamWatches, certificateExpiries, turns, backups } = reported;
  const { disk, memory, linkProblems } = node;
  const { user, system } = process.cpuUsage();
  const { heapShare } = memory;
  const { unread, logOutput } = reported;
  return {
    timeMs: BigInt(Date.now()),
    uptimeMs: uint(process.uptime() * 1_000),
    cpuMs: uint((user + system) / 1_000),
    memoryBytes: uint(process.memoryUsage.rss()),
    ...(heapShare === undefined ? {} : { heapShare: Math.round(heapShare * 1_000) }),
    diskFreeBytes: uint(disk.freeBytes),
    diskMinBytes: uint(disk.minBytes),
    spaceBytes: uint(view.spaceBytes),
    spaceBytesMax: uint(view.limits.spaceBytesMax),
    leasesMax: uint(leaseBounds.countMax),
    retainedResultBytes: uint(view.roughResultBytes),
    retainedResultBytesMax: uint(retainedBytesMax(node)),
    sessionStreams: uint(sessions()),
    clientWatches: uint(streamWatches()),
    clientWatchesMax: uint(bounds.watchesPerStreamMax),
    heartbeatMs: timing.heartbeatMs,
    electionTimeoutMs: timing.electionTimeoutMs,
    turns: [...(turns?.longest ?? [])].map(([cause, ms]) => ({ cause, cpuUs: uint(ms * 1_000) })),
    certificates: [...certificateExpiries()].map(([port, expiresMs]) => ({
      port,
      expiresMs: uint(expiresMs),
      ...reported.filesOf(port),
    })),
    ...(reported.auditSink?.lost ? { auditRecordsLost: uint(reported.auditSink.lost) } : {}),
    ...(logOutput?.droppedInOutage ? { logLinesDropped: uint(logOutput.droppedInOutage) } : {}),
    ...(unread.recentlyStalled > 0 ? { readsWithoutMemory: uint(unread.recentlyStalled) } : {}),
    ...(reported.isConsoleExposed() ? { consoleExposed: true } : {}),
    configuration: { warnings: reported.checklist.warnings },
    ...(backups === undefined ? {} : { backups: backupsReport(backups.report) }),
    operations: [...operations.counts].map(([name, count]) => {
      const durations = operations.durations.get(name);
      return {
        name,
        count: uint(count),
        ...(durations === undefined ? {} : { durations: durationsReport(durations) }),
      };
    }),
    failures: [...operations.failures].map(([code, count]) => ({ code, count: uint(count) })),
    ...(node.stateProgress.applyPendingMs > 0
      ? { applyPendingMs: uint(Math.ceil(node.stateProgress.applyPendingMs)) }
      : {}),
    ...(node.stateProgress.checkpointPendingMs > 0
      ? { checkpointPendingMs: uint(Math.ceil(node.stateProgress.checkpointPendingMs)) }
      : {}),
    ...(node.logPendingMs > 0 ? { logPendingMs: uint(Math.ceil(node.logPendingMs)) } : {}),
    ...(linkProblems.length > 0 ? { links: { problems: linkProblems } } : {}),
    logWrites: durationsReport(node.logWriteTimes),
    leaderships: node.leadership.recent.map(({ timeMs, term, leader, cause, reason }) => {
      return { timeMs: uint(timeMs), term: uint(term), leader, cause, reason };
    }),
  };
}

function loadReport({ sources, total }: LoadMeter): LoadReport {
  return create(LoadReportSchema, {
    sources: sources.map(({ id, counts, ...names }) => ({
      ...names,
      id: uint(id),
      counts: countsReport(counts),
    })),
    total: countsReport(total),
  });
}

function countsReport({ reads, writes, receivedBytes, sentBytes }: LoadCounts) {
  return {
    reads: uint(reads),
    writes: uint(writes),
    receivedBytes: uint(receivedBytes),
    sentBytes: uint(sentBytes),
  };
}

function backupsReport({ everyMs, ageMs, failures, isFailing }: BackupReport) {
  const age = ageMs === undefined ? {} : { ageMs: uint(ageMs) };
  return { everyMs: uint(everyMs), ...age, failures: uint(failures), failing: isFailing };
}

function durationsReport({ counts }: Durations): MessageInitShape<typeof DurationsReportSchema> {
  return { boundsUs: durationBoundsMs.map((ms) => uint(ms * 1_000)), counts: counts.map(uint) };
}

function uint(value: number): bigint {
  return BigInt(Math.round(value));
}
