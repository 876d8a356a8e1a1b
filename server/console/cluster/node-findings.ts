import { type Durations, type Member, numberOf, type Report, type Status } from "../api/messages.js";
import { bytes, count, counted, span } from "../parts/quantity.js";
import type { Finding } from "./finding.js";

/** Log entries that a node may be behind: a busy cluster writes as many in a second. */
const LAG_ENTRIES = 10_000;
/** Milliseconds that a certificate should still be good for. */
const CERTIFICATE_LEFT_MS = 30 * 86_400_000;
/**
 * The share of its bound from which on something is short, and of the heap, where puts are refused at four
 * fifths.
 */
const SHORT = 0.8;
const HEAP_SHORT = 0.7;
/** Milliseconds that one write to the log in a hundred may take. */
const SLOW_WRITE_MS = 250;
/** Milliseconds of processor time for which a node may do one thing only. */
const STANDSTILL_MS = 250;

/** A finding, as severity, problem and advice. */
type Told = readonly [Finding["severity"], problem: string, advice: string];

/** What is wrong or risky with a node by itself. */
export function nodeFindings(member: Member, members: readonly Member[]): Finding[] {
  const { name, status, report, learner = false, problem = "it does not answer" } = member;
  if (status === undefined) {
    return [finding(name, ["wrong", problem, (member.clientEndpoint ?? "") === "" ? join : restart])];
  }
  const lag = lagOf(member, members);
  const told: (Told | false)[] = [
    lag > LAG_ENTRIES && ["risky", `it is ${counted(lag, "log entry", "log entries")} behind`, slow],
    status.unheard === true && [
      "wrong",
      "the leader does not hear it, though it hears the leader",
      "Look at the network from it to the leader.",
    ],
    status.stalled === true && [
      "wrong",
      "it receives the leader's heartbeats, but no log entries",
      "Check that large packets get from the leader to it (MTU, proxies).",
    ],
    isCutOff(member, members) && [
      "wrong",
      "it runs, but does not hear the leader",
      "Its log and the leader's say why the link is down. Look at firewalls and its peer certificate.",
    ],
    learner && ["note", "it has no vote", "Once it has caught up: `quorate member promote`"],
    report === undefined &&
      members.some((each) => each.report !== undefined) && [
        "note",
        "it gave no report: nothing is known of its disk, memory, certificates and backups",
        "A certificate signs in at one node only. `quorate doctor` asks all of them.",
      ],
    ...fewerRevoked(member, members),
    ...room(status, report),
    ...(report === undefined ? [] : ofReport(report, status)),
  ];
  return told.flatMap((each) => (each === false ? [] : [finding(name, each)]));
}

export function knowsLeader({ status }: Member): boolean {
  return (status?.leaderId ?? "0") !== "0";
}

/** Whether it knows no leader, though others do. */
export function isCutOff(member: Member, members: readonly Member[]): boolean {
  return !knowsLeader(member) && members.some(knowsLeader);
}

const restart =
  "The last lines of its log say why it ended. Start it again. If it runs, look at the network.";
const join = "Start a node of this name with --join and the address of any member, or remove it.";
const slow = "Its disk or network may be slow: `quorate runbook slow-disk`";

function finding(node: string, [severity, problem, advice]: Told): Finding {
  return { severity, node, problem, advice };
}

function room(status: Status, report: Report | undefined): (Told | false)[] {
  const [free, least] = [numberOf(report?.diskFreeBytes), numberOf(report?.diskMinBytes)];
  const isTight = free > 0 && free < 2 * least;
  const isFull = numberOf(report?.heapShare) >= 1_000 * HEAP_SHORT;
  const [diskLow, memoryLow] = [status.diskLow === true, status.memoryLow === true];
  const left = free === 0 ? "" : `: ${bytes(free)} are free`;
  return [
    (diskLow || isTight) && [
      diskLow ? "wrong" : "risky",
      `its disk is ${diskLow ? "" : "soon "}short of room${left}`,
      "Free some space: `quorate runbook full-disk`",
    ],
    (memoryLow || isFull) && [
      memoryLow ? "wrong" : "risky",
      `its state ${memoryLow ? "fills" : "nearly fills"} its memory`,
      "Delete what is not needed, or give it more (--max-old-space-size).",
    ],
  ];
}

function ofReport(report: Report, { role, leaseCount }: Status): (Told | false)[] {
  const [space, spaceMax] = [numberOf(report.spaceBytes), numberOf(report.spaceBytesMax)];
  const [leases, leasesMax] = [numberOf(leaseCount), numberOf(report.leasesMax)];
  const [watches, watchesMax] = [numberOf(report.clientWatches), numberOf(report.clientWatchesMax)];
  const writeMs = slowestHundredthMs(report.logWrites);
  const isLeader = role === "ROLE_LEADER";
  return [
    spaceMax > 1 &&
      space > spaceMax * SHORT && [
        "risky",
        `keys and history take ${bytes(space)} of ${bytes(spaceMax)}`,
        "Delete keys, or raise --space-bytes-max on every node. Keys and their sizes: `quorate stat /`",
      ],
    isLeader &&
      leasesMax > 0 &&
      leases > leasesMax * SHORT && [
        "risky",
        `there are ${count(leases)} leases and sessions, of ${count(leasesMax)} that may be`,
        "Look for a program that opens a session for each request: `quorate lease ls`",
      ],
    watchesMax > 0 &&
      watches > watchesMax * SHORT && [
        "risky",
        `one of its clients has ${count(watches)} watches on a connection; the limit is ${count(watchesMax)}`,
        "Have that program watch a subtree in place of each key.",
      ],
    writeMs >= SLOW_WRITE_MS && [
      "risky",
      `since it started, one write to its log in a hundred took ${count(writeMs)} ms or longer`,
      "Every put waits for that on a majority of the nodes: `quorate runbook slow-disk`",
    ],
    ...(report.turns ?? []).map(({ cause, cpuUs }): Told | false => {
      const ms = Math.round(numberOf(cpuUs) / 1_000);
      return (
        ms >= STANDSTILL_MS && [
          "risky",
          `within the last minutes it stood still for ${ms} ms (${cause})`,
          load,
        ]
      );
    }),
    report.auditRecordsLost !== undefined && [
      "wrong",
      `its audit log cannot be written, and has lost ${counted(numberOf(report.auditRecordsLost), "record")}`,
      "Its log says why. It goes on writing once that is set right.",
    ],
    report.consoleExposed === true && [
      "risky",
      "its console exposes all keys on the HTTP port without authentication",
      "Start the node with --console off or --http-tls-ca, or run `quorate auth enable`.",
    ],
    ...certificates(report),
    ...certificateFiles(report),
    ...(isLeader ? backups(report) : []),
  ];
}

const load =
  "Look for a client that changes or lists very many keys at once. `quorate top` shows what nodes do.";

function certificates({ certificates: shown = [], timeMs }: Report): (Told | false)[] {
  return shown.map(({ port, expiresMs }) => {
    const left = numberOf(expiresMs) - numberOf(timeMs);
    return (
      left < CERTIFICATE_LEFT_MS && [
        left <= 0 ? "wrong" : "risky",
        `its certificate for the ${port} port ${left <= 0 ? "has expired" : `expires in ${span(left)}`}`,
        "Write another in its place: `quorate cert node --force`. The node takes it without a restart.",
      ]
    );
  });
}

function certificateFiles({ certificates: shown = [] }: Report): (Told | false)[] {
  return shown.flatMap(({ port, foreignRevocationLists = false, filesProblem }): (Told | false)[] => [
    foreignRevocationLists && [
      "risky",
      `its ${port} port has no revocation list of a CA that it trusts`,
      `Write the list of the CA in --${port}-tls-ca to the file of --${port}-tls-crl.`,
    ],
    filesProblem !== undefined && [
      "risky",
      `the TLS files of its ${port} port cannot be used: ${filesProblem}`,
      "Set them right: the node keeps what it read last, and would not start again.",
    ],
  ]);
}

/** A client whose certificate is revoked goes on to the node that has an older list. */
function fewerRevoked({ report }: Member, members: readonly Member[]): (Told | false)[] {
  const all = members.flatMap((each) => each.report?.certificates ?? []);
  return (report?.certificates ?? []).map(({ port, revoked }) => {
    const most = Math.max(0, ...all.map((each) => (each.port === port ? (each.revoked ?? 0) : 0)));
    return (
      revoked !== undefined &&
      revoked < most && [
        "risky",
        `its ${port} port knows ${counted(revoked, "revoked certificate")}, another node ${count(most)}`,
        `Copy the newest revocation list to the file of its --${port}-tls-crl.`,
      ]
    );
  });
}

function backups({ backups: told }: Report): (Told | false)[] {
  if (told === undefined)
    return [["note", "it makes no backups by itself", "Give --backup-dir to every node."]];
  const [ageMs, everyMs] = [numberOf(told.ageMs), numberOf(told.everyMs)];
  const advice = "Its log says why. `quorate backup create FILE` makes one meanwhile.";
  if (ageMs > 2 * everyMs) return [["wrong", `there has been no backup for ${span(ageMs)}`, advice]];
  return [told.failing === true && ["risky", "its last backup failed", advice]];
}

/**
 * Milliseconds that the slowest hundredth took at least, by the bound of what was counted; 0 if nothing was.
 */
function slowestHundredthMs({ boundsUs = [], counts = [] }: Durations = {}): number {
  const all = counts.reduce((sum, each) => sum + Number(each), 0);
  let reached = 0;
  for (const [at, each] of counts.entries()) {
    reached += Number(each);
    if (all > 0 && reached > all * 0.99) return Number(boundsUs[at - 1] ?? 0) / 1_000;
  }
  return 0;
}

/** Log entries that a member is behind the furthest one. */
export function lagOf({ status }: Member, members: readonly Member[]): number {
  const furthest = Math.max(0, ...members.map((each) => numberOf(each.status?.commitIndex)));
  return Math.max(0, furthest - numberOf(status?.appliedIndex));
}
