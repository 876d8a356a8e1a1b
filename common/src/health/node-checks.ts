import { bytes, count, span } from "../format.ts";
import { quantileMs } from "../histogram.ts";
import { backupFindings } from "./backup-checks.ts";
import { certificateExpiry, tlsFiles } from "./certificate-checks.ts";
import { configurationFindings } from "./configuration-checks.ts";
import type { Finding, NodeFinding } from "./finding.ts";
import {
  type ClusterSurvey,
  isLeader,
  type NodeSurvey,
  nameOf,
  type ReportInfo,
  type StatusInfo,
} from "./survey.ts";

/** The fractions of a limit at which a resource counts as nearly full, and as full. */
const NEARLY_FULL = 0.8;
const FULL = 0.95;
/** The fraction of the heap at which low memory is reported. Puts are rejected at 0.8. */
const HEAP_NEARLY_FULL = 0.7;
/** The longest acceptable 99th percentile of log writes, in milliseconds. */
const SLOW_WRITE_MS = 250;
/** Milliseconds after which an unfinished log write counts as stalled: several default election timeouts. */
const STALLED_WRITE_MS = 3_000;
/**
 * The time without a state checkpoint that triggers a warning, in milliseconds. Checkpoints are normally due
 * twice a second.
 */
const LATE_CHECKPOINT_MS = 60_000;
/**
 * The maximum acceptable CPU time of one event-loop iteration, in milliseconds. Longer delays make clients
 * try another node.
 */
const BLOCKED_MS = 250;

/** Advice on a blocked event loop, by cause. */
const blockedAdvice: Readonly<Record<string, string>> = {
  apply:
    "Look for a client that changes a large number of keys at once, with a delete or an expiring lease. Splitting such a change into smaller ones avoids the delay.",
  reads:
    "Look for a client that lists large subtrees repeatedly: a watch or a cache costs the node far less.",
  collector:
    "Garbage collection takes longer the more the node stores. Delete unused keys, or use a faster machine.",
};

/** The finding for a node whose console serves keys without credentials. Like the open client port, it takes `--insecure`. */
export const exposedConsole: NodeFinding = {
  severity: "note",
  check: "console",
  problem: "its console exposes all keys on the HTTP port without authentication",
  advice: "Run `quorate auth enable`. --console off or --http-tls-ca protects only the HTTP port.",
};

/** The finding for a node whose log or state file has disappeared while it runs. */
export const lostFiles: NodeFinding = {
  severity: "wrong",
  check: "disk",
  problem:
    "files of its data directory were deleted, moved, replaced or truncated, so it acknowledges no writes",
  advice:
    "Run `quorate backup create FILE` before you stop it, since it may have the only copy. Then see `quorate runbook damaged-data-directory`.",
};

/** Checks each node. */
export function nodeFindings({ nodes }: ClusterSurvey): Finding[] {
  const found = nodes.flatMap((node) => {
    const { report, status } = node;
    if (status === undefined) return [];
    const problems = diskAndMemory(report, status);
    if (status.filesLost === true) problems.push(lostFiles);
    if (report !== undefined)
      problems.push(
        ...certificates(report),
        ...tlsFiles(report, nodes),
        ...auditLog(report),
        ...droppedLogLines(report.logLinesDropped),
        ...stalledReads(report.readsWithoutMemory),
        ...(report.consoleExposed === true ? [exposedConsole] : []),
        ...slowDisk(report),
        ...stalledState(report),
        ...blockedEventLoop(report.turns),
        ...watches(report),
        ...retainedResults(report),
        ...(isLeader(node) ? [...space(report), ...leases(report, status.leaseCount)] : []),
      );
    return problems.map((problem) => ({ ...problem, node: nameOf(node) }));
  });
  return [...found, ...configurationFindings(nodes), ...backupFindings(nodes), ...missingReports(nodes)];
}

/** Checks the longest iterations of a node's event loop, which delay both clients and peers. */
export function blockedEventLoop(turns: ReportInfo["turns"]): NodeFinding[] {
  return turns
    .filter(({ cpuMs }) => cpuMs >= BLOCKED_MS)
    .map(({ cause, cpuMs }) => ({
      severity: "risky",
      check: "standstill",
      problem: `its event loop was recently blocked for ${span(cpuMs)} of CPU time (${cause})`,
      advice:
        blockedAdvice[cause] ??
        "The node's log shows when this happened. If this recurs on a machine that is fast enough, report it as a bug.",
    }));
}

/**
 * Checks for low disk space and memory. Any caller can see a shortage in the node's status, but the exact
 * figures require its report.
 */
export function diskAndMemory(
  report: ReportInfo | undefined,
  { diskLow, memoryLow }: Pick<StatusInfo, "diskLow" | "memoryLow">,
): NodeFinding[] {
  const { diskFreeBytes, diskMinBytes = 0, heapShare } = report ?? {};
  const problems: NodeFinding[] = [];
  const free =
    diskFreeBytes === undefined
      ? ""
      : `: ${bytes(diskFreeBytes)} are free; ${bytes(diskMinBytes)} must stay free`;
  const tight = diskFreeBytes !== undefined && diskFreeBytes < 2 * diskMinBytes;
  if (diskLow || tight) {
    problems.push({
      severity: diskLow ? "wrong" : "risky",
      check: "disk",
      problem: `its disk is ${diskLow ? "low" : "getting low"} on space${free}`,
      advice:
        "Free space on the disk of its data directory: a node that is low on space gives up leadership, and puts are rejected when too few nodes have enough. See `quorate runbook full-disk`.",
    });
  }
  const used = heapShare === undefined ? "" : `: ${percent(heapShare)} of its limit is in use`;
  if (memoryLow || (heapShare ?? 0) >= HEAP_NEARLY_FULL) {
    problems.push({
      severity: memoryLow ? "wrong" : "risky",
      check: "memory",
      problem: `its state ${memoryLow ? "fills" : "nearly fills"} its memory${used}`,
      advice:
        "Delete keys, or raise the container's memory limit and the heap limit (--max-old-space-size). Otherwise the cluster rejects puts.",
    });
  }
  return problems;
}

function auditLog({ auditRecordsLost: lost }: ReportInfo): NodeFinding[] {
  if (lost === undefined) return [];
  const problem = `its audit log cannot be written, and has lost ${count(lost, "record")}`;
  const advice =
    "Search the node's log for `audit records are lost` to find the cause. The node resumes writing once the cause is fixed.";
  return [{ severity: "wrong", check: "disk", problem, advice }];
}

/** Reports the lines that a node could not log, if any. */
export function droppedLogLines(lines = 0): NodeFinding[] {
  if (lines === 0) return [];
  const problem = `it has dropped ${count(lines, "log line")}, because its stderr was not read or not writable`;
  const advice =
    "Check the container runtime, journal or disk that receives its log. The node keeps serving.";
  return [{ severity: "risky", check: "log output", problem, advice }];
}

/** Reports the reads that a node delayed for lack of response memory, if any. */
export function stalledReads(reads = 0): NodeFinding[] {
  if (reads === 0) return [];
  const problem = `it has delayed ${count(reads, "large read")}, because unread responses filled its memory for them`;
  const advice =
    "Look for hung or very slow clients that read large values; the node resets hung ones after a minute. A higher heap limit (--max-old-space-size), up to 2 GiB, makes more room.";
  return [{ severity: "wrong", check: "responses", problem, advice }];
}

function certificates({ certificates: shown, time }: ReportInfo): NodeFinding[] {
  return shown.flatMap(({ port, expires }) => certificateExpiry(port, expires.getTime() - time.getTime()));
}

function slowDisk({ logWrites, logPendingMs = 0 }: ReportInfo): NodeFinding[] {
  // The histogram has only the writes that have finished.
  if (logPendingMs >= STALLED_WRITE_MS) {
    return [
      {
        severity: "wrong",
        check: "log writes",
        problem: `its log has been waiting for the disk for ${span(logPendingMs)}`,
        advice: "The node acknowledges no writes until its disk responds. See `quorate runbook slow-disk`.",
      },
    ];
  }
  const ms = quantileMs(logWrites, 0.99);
  if (ms === undefined || ms < SLOW_WRITE_MS) return [];
  return [
    {
      severity: "risky",
      check: "log writes",
      problem: `the 99th percentile latency of its log writes since startup is at least ${span(ms)}`,
      advice: "Every put waits for a log write on a majority of the nodes. See `quorate runbook slow-disk`.",
    },
  ];
}

function stalledState({
  logPendingMs = 0,
  applyPendingMs = 0,
  checkpointPendingMs = 0,
}: ReportInfo): NodeFinding[] {
  // A stalled log write also delays applying entries, but is reported separately.
  if (applyPendingMs >= STALLED_WRITE_MS && logPendingMs < STALLED_WRITE_MS) {
    return [
      {
        severity: "wrong",
        check: "state writes",
        problem: `a committed entry has been waiting to be applied for ${span(applyPendingMs)}`,
        advice:
          "The node serves no writes or linearizable reads until it catches up. See `quorate runbook slow-disk`.",
      },
    ];
  }
  if (checkpointPendingMs < LATE_CHECKPOINT_MS) return [];
  return [
    {
      severity: "risky",
      check: "state writes",
      problem: `no checkpoint of its state has completed for ${span(checkpointPendingMs)}, so its logs keep growing`,
      advice: "Close any other program that reads state.db. See `quorate runbook slow-disk`.",
    },
  ];
}

function space({ spaceBytes, spaceBytesMax }: ReportInfo): NodeFinding[] {
  if (spaceBytesMax === 1) {
    const problem = "puts are rejected because too many nodes are low on disk space or memory";
    return [{ severity: "wrong", check: "space", problem, advice: "See the findings for each node." }];
  }
  const used = spaceBytesMax === 0 ? 0 : spaceBytes / spaceBytesMax;
  if (used < NEARLY_FULL) return [];
  return [
    {
      severity: used < FULL ? "risky" : "wrong",
      check: "space",
      problem: `${percent(used)} of the ${bytes(spaceBytesMax)} storage limit is in use`,
      advice:
        "At the limit, puts are rejected. Delete keys, or raise --space-bytes-max on every node; `quorate top` shows where most changes are.",
    },
  ];
}

function leases({ leasesMax }: ReportInfo, leaseCount: number): NodeFinding[] {
  if (leasesMax === 0 || leaseCount < NEARLY_FULL * leasesMax) return [];
  return [
    {
      severity: "risky",
      check: "leases",
      problem: `${leaseCount} leases and sessions are in use (limit ${leasesMax})`,
      advice:
        "At the limit, no client can open a session. Use `quorate lease ls` to look for a client that opens a new session for each request.",
    },
  ];
}

function retainedResults({ retainedResultBytes = 0, retainedResultBytesMax }: ReportInfo): NodeFinding[] {
  if (retainedResultBytesMax === undefined || retainedResultBytes < NEARLY_FULL * retainedResultBytesMax)
    return [];
  return [
    {
      severity: "risky",
      check: "results",
      problem: `sessions retain ${bytes(retainedResultBytes)} of results for retries; above ${bytes(retainedResultBytesMax)}, writes that return large values are rejected`,
      advice: "Read large values outside of writes, or give the node more memory.",
    },
  ];
}

function watches({ clientWatches, clientWatchesMax }: ReportInfo): NodeFinding[] {
  if (clientWatchesMax === 0 || clientWatches < NEARLY_FULL * clientWatchesMax) return [];
  return [
    {
      severity: "risky",
      check: "watches",
      problem: `one of its clients has ${clientWatches} watches on a connection; the limit is ${clientWatchesMax}`,
      advice:
        "Make that application watch a subtree instead of each key, or spread its watches over several clients.",
    },
  ];
}

function missingReports(nodes: readonly NodeSurvey[]): Finding[] {
  const names = nodes.flatMap(({ name, endpoint, status, report }) =>
    status !== undefined && report === undefined ? [name ?? endpoint] : [],
  );
  if (names.length === 0) return [];
  const rejection = nodes.find((node) => node.rejection !== undefined)?.rejection;
  if (rejection !== undefined) {
    return [
      {
        severity: "wrong",
        check: "rights",
        node: null,
        problem: `your token is rejected: ${rejection}`,
        advice:
          "Pass a valid token (--token, QUORATE_TOKEN), and do not use another user's client certificate. If no administrator has a token, see `quorate runbook lost-administrator`.",
      },
    ];
  }
  return [
    {
      severity: "note",
      check: "rights",
      node: null,
      problem: `${names.join(", ")} returned only public information, so disks, memory, ports, certificates, clocks and backups were not checked`,
      advice: "Use an administrator's token (QUORATE_TOKEN, or sign in to the console with it).",
    },
  ];
}

function percent(share: number): string {
  return `${Math.round(share * 100)} %`;
}
