import type { NodeReport } from "@quorate/sdk";
import { quantileMs } from "../../cluster/quantile.js";
import type { Survey, SurveyedNode } from "../../cluster/survey.js";
import { bytes, count, span } from "../../output/quantity.js";
import { certificateProblem } from "./certificate-problem.js";
import { exposedConsole } from "./exposed-console.js";
import type { Finding } from "./finding.js";
import { standstills } from "./standstill.js";
import { tlsFileProblems } from "./tls-files.js";

/** Shares of a limit from which something counts as nearly full, and as full. */
const NEARLY_FULL = 0.8;
const FULL = 0.95;
/** Share of the heap from which memory is running out: at four fifths puts are refused. */
const HEAP_NEARLY_FULL = 0.7;
/** The longest acceptable 99th percentile of log writes, in milliseconds. */
const SLOW_WRITE_MS = 250;

/** What is wrong or risky with each node by itself. */
export function nodeFindings({ nodes }: Survey): Finding[] {
  const found = nodes.flatMap((node) => {
    const { report, status } = node;
    const name = node.name ?? node.endpoint;
    if (status === undefined || report === undefined) return [];
    const problems = [
      ...room(report, status),
      ...certificates(report),
      ...tlsFileProblems(report, nodes),
      ...auditLog(report),
      ...(report.consoleExposed === true ? [exposedConsole] : []),
      ...slowDisk(report),
      ...standstills(report.turns),
      ...watches(report),
      ...(node.role === "leader" ? [...space(report), ...leases(report, status.leaseCount)] : []),
    ];
    return problems.map((problem) => ({ ...problem, node: name }));
  });
  return [...found, ...backups(nodes), ...untold(nodes)];
}

type Problem = Omit<Finding, "node">;

function room(
  { diskFreeBytes, diskMinBytes, heapShare }: NodeReport,
  { diskLow, memoryLow }: { readonly diskLow: boolean; readonly memoryLow: boolean },
): Problem[] {
  const problems: Problem[] = [];
  const free = diskFreeBytes === undefined ? "" : `: ${bytes(diskFreeBytes)} are free`;
  const tight = diskFreeBytes !== undefined && diskFreeBytes < 2 * diskMinBytes;
  if (diskLow || tight) {
    problems.push({
      severity: diskLow ? "wrong" : "risky",
      check: "disk",
      problem: `its disk is ${diskLow ? "" : "soon "}short of room${free}; ${bytes(diskMinBytes)} must stay free`,
      advice:
        "Make room on the disk of its data directory: a node that is short of room does not lead, and puts are refused when too few nodes have enough. `quorate runbook full-disk`.",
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

function auditLog({ auditRecordsLost: lost }: NodeReport): Problem[] {
  if (lost === undefined) return [];
  const problem = `its audit log cannot be written, and has lost ${count(lost, "record")}`;
  const advice = "Its log says why, `audit records are lost`. It goes on writing once that is set right.";
  return [{ severity: "wrong", check: "disk", problem, advice }];
}

function certificates({ certificates: shown, time }: NodeReport): Problem[] {
  return shown.flatMap(({ port, expires }) => certificateProblem(port, expires.getTime() - time.getTime()));
}

function slowDisk({ logWrites }: NodeReport): Problem[] {
  const ms = quantileMs(logWrites, 0.99);
  if (ms === undefined || ms < SLOW_WRITE_MS) return [];
  return [
    {
      severity: "risky",
      check: "log writes",
      problem: `since it started, one write to its log in a hundred took ${span(ms)} or longer`,
      advice: "Every put waits for that on a majority of the nodes: `quorate runbook slow-disk`.",
    },
  ];
}

function space({ spaceBytes, spaceBytesMax }: NodeReport): Problem[] {
  if (spaceBytesMax === 1) {
    const problem = "puts are refused, since too many nodes have no room on disk or in memory";
    return [
      { severity: "wrong", check: "space", problem, advice: "Make room on them: see what is said of each." },
    ];
  }
  const used = spaceBytesMax === 0 ? 0 : spaceBytes / spaceBytesMax;
  if (used < NEARLY_FULL) return [];
  return [
    {
      severity: used < FULL ? "risky" : "wrong",
      check: "space",
      problem: `${percent(used)} of the space for keys and history is taken, of ${bytes(spaceBytesMax)}`,
      advice:
        "Beyond it puts are refused. Delete keys, or raise --space-bytes-max on every node; `quorate top` shows where most changes are.",
    },
  ];
}

function leases({ leasesMax }: NodeReport, leaseCount: number): Problem[] {
  if (leaseCount < NEARLY_FULL * leasesMax) return [];
  return [
    {
      severity: "risky",
      check: "leases",
      problem: `there are ${leaseCount} leases and sessions, of ${leasesMax} that may be`,
      advice:
        "At the limit no client can open a session. Look for one that opens a session for each request, with `quorate lease ls`.",
    },
  ];
}

function watches({ clientWatches, clientWatchesMax }: NodeReport): Problem[] {
  if (clientWatches === 0 || clientWatches < NEARLY_FULL * clientWatchesMax) return [];
  return [
    {
      severity: "risky",
      check: "watches",
      problem: `one of its clients has ${clientWatches} watches on a connection; the limit is ${clientWatchesMax}`,
      advice:
        "Have that program watch a subtree in place of each key, or spread its watches over several clients.",
    },
  ];
}

/** The leader makes the backups, so every node must be able to. */
function backups(nodes: readonly SurveyedNode[]): Finding[] {
  const leader = nodes.find(({ role }) => role === "leader");
  if (leader?.report === undefined) return [];
  const about = { check: "backups", node: leader.name } as const;
  const told = leader.report.backups;
  if (told === undefined) {
    const others = nodes.filter(({ report }) => report?.backups !== undefined);
    const problem =
      others.length === 0
        ? "the nodes make no backups by themselves"
        : "it leads and makes no backups, though other nodes would";
    const severity = others.length === 0 ? "note" : "risky";
    return [{ ...about, severity, problem, advice: "Give --backup-dir to every node." }];
  }
  const { ageMs = 0, everyMs, failing } = told;
  const isOld = ageMs > 2 * everyMs;
  if (!isOld && !failing) return [];
  const problem = isOld
    ? `there has been no backup for ${span(ageMs)}, though one is due every ${span(everyMs)}`
    : "the last backup failed";
  const advice =
    "Its log says why, `the backup failed`. `quorate backup create FILE` makes one meanwhile, from here.";
  return [{ ...about, severity: isOld ? "wrong" : "risky", problem, advice }];
}

function untold(nodes: readonly SurveyedNode[]): Finding[] {
  const names = nodes.flatMap(({ name, endpoint, status, report }) =>
    status !== undefined && report === undefined ? [name ?? endpoint] : [],
  );
  if (names.length === 0) return [];
  const refusal = nodes.find((node) => node.refusal !== undefined)?.refusal;
  if (refusal !== undefined) {
    return [
      {
        severity: "wrong",
        check: "rights",
        node: null,
        problem: `your token is refused, as in every other command: ${refusal}`,
        advice:
          "Give one that is valid (--token, QUORATE_TOKEN), with no client certificate of another user. If no administrator has any: `quorate runbook lost-administrator`.",
      },
    ];
  }
  return [
    {
      severity: "note",
      check: "rights",
      node: null,
      problem: `${names.join(", ")} gave only public information: nothing about disks, memory, certificates, clocks and backups`,
      advice: "Give the token of an administrator (QUORATE_TOKEN), or upgrade a node that is too old.",
    },
  ];
}

function percent(share: number): string {
  return `${Math.round(share * 100)} %`;
}
