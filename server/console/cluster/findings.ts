import { checkHealth } from "#common/health/checks";
import type { Finding } from "#common/health/finding";
import { majorityOf } from "#common/health/membership";
import {
  type Leadership,
  leadershipOf,
  type MemberInfo,
  type NodeSurvey,
  type ReportInfo,
  type StatusInfo,
} from "#common/health/survey";
import { type Member, numberOf, type Report, type Status, type Survey } from "../api/messages.ts";

/** The uncertainty of a reported clock: half of the 1.5 s that the server waits for the members' reports. */
const CLOCK_ERROR_MS = 750;

/** Runs the health checks of `quorate doctor` on the server's survey of the members. */
export function findingsOf(surveyed: readonly Member[]): Finding[] {
  const members = surveyed.map(memberInfo);
  const nodes = surveyed.map(nodeSurvey);
  const findings = checkHealth({ members, nodes, leadership: leadershipIn(surveyed), strangers: [] });
  const unknown = surveyed.filter(({ isUnknown }) => isUnknown);
  if (unknown.length === 0) return findings;
  // The checks treat a member without a status as failed, but these members may be healthy. Drop the findings
  // about them and about fault tolerance.
  const isUnfounded = ({ check, node }: Finding): boolean =>
    check === "margin" || unknown.some(({ name }) => name === node);
  return [
    ...findings.filter((finding) => !isUnfounded(finding)),
    ...unknown.map(
      ({ name, problem }): Finding => ({
        severity: "note",
        check: "reachable",
        node: name,
        problem: `its status is unknown: ${problem}`,
        advice: "Check it with `quorate doctor`.",
      }),
    ),
  ];
}

/**
 * A node that has just lost its majority believes in its leader for an election timeout longer, which may be
 * itself. The survey already shows that it has none.
 */
export function withoutLostLeader({ own, nodes }: Survey): Survey {
  const voters = nodes.filter(({ learner }) => learner !== true);
  const reached = voters.filter(({ status, isUnknown }) => status !== undefined || isUnknown);
  const isLed = reached.some(({ name, status }) => name !== own && status?.role === "ROLE_LEADER");
  if (isLed || reached.length >= majorityOf(voters.length)) return { own, nodes };
  const leaderless = (member: Member): Member => {
    if (member.name !== own || member.status === undefined) return member;
    const role =
      member.status.role === "ROLE_LEADER" ? "ROLE_FOLLOWER" : (member.status.role ?? "ROLE_FOLLOWER");
    return { ...member, status: { ...member.status, role, leaderId: "0" } };
  };
  return { own, nodes: nodes.map(leaderless) };
}

/** Finds the leader with the highest term, because a deposed leader may still report itself as leader. */
export function leadershipIn(surveyed: readonly Member[]): Leadership {
  const statuses = surveyed.flatMap(({ name, status }) =>
    status === undefined ? [] : statusInfo(name, status),
  );
  const term = Math.max(...statuses.map((status) => status.term));
  return leadershipOf(
    surveyed.map(memberInfo),
    statuses.filter((status) => status.term === term),
  );
}

function memberInfo(member: Member): MemberInfo {
  const { name, memberId = "", clientEndpoint = "", learner = false, format = 0, zone = "" } = member;
  return { name, memberId, clientEndpoint, learner, format, zone };
}

function nodeSurvey({
  name,
  clientEndpoint = "",
  peerAddress = clientEndpoint,
  problem,
  status,
  report,
}: Member): NodeSurvey {
  return {
    name,
    endpoint: clientEndpoint,
    askedAt: peerAddress,
    problem: problem ?? null,
    status: status && statusInfo(name, status),
    report: report && reportInfo(report),
    clock: report && { aheadMs: numberOf(report.timeMs), errorMs: CLOCK_ERROR_MS },
  };
}

function statusInfo(name: string, status: Status): StatusInfo {
  return {
    name,
    memberId: status.memberId ?? "",
    clusterId: status.clusterId ?? "",
    historyId: status.historyId || undefined,
    role: status.role?.replace("ROLE_", "").toLowerCase() ?? "unknown",
    term: numberOf(status.term),
    leaderId: numberOf(status.leaderId) === 0 ? undefined : status.leaderId,
    appliedIndex: numberOf(status.appliedIndex),
    commitIndex: numberOf(status.commitIndex),
    stateHash: status.stateHash ?? "",
    version: status.version ?? "",
    leaseCount: numberOf(status.leaseCount),
    unheard: status.unheard === true,
    stalled: status.stalled === true,
    unreadyReason: status.unreadyReason || undefined,
    filesLost: status.filesLost === true,
    conflicting: status.conflicting === true,
    diskLow: status.diskLow === true,
    memoryLow: status.memoryLow === true,
  };
}

function reportInfo(report: Report): ReportInfo {
  const { heapShare, backups, logWrites, certificates = [], turns = [], leaderships = [] } = report;
  return {
    time: new Date(numberOf(report.timeMs)),
    heapShare: heapShare === undefined ? undefined : heapShare / 1_000,
    diskFreeBytes: numberOf(report.diskFreeBytes) || undefined,
    diskMinBytes: numberOf(report.diskMinBytes),
    spaceBytes: numberOf(report.spaceBytes),
    spaceBytesMax: numberOf(report.spaceBytesMax),
    leasesMax: numberOf(report.leasesMax),
    clientWatches: numberOf(report.clientWatches),
    clientWatchesMax: numberOf(report.clientWatchesMax),
    readsWithoutMemory: numberOf(report.readsWithoutMemory),
    logLinesDropped: numberOf(report.logLinesDropped),
    auditRecordsLost: report.auditRecordsLost === undefined ? undefined : numberOf(report.auditRecordsLost),
    retainedResultBytes: Number(report.retainedResultBytes ?? 0),
    retainedResultBytesMax: Number(report.retainedResultBytesMax ?? Number.POSITIVE_INFINITY),
    applyPendingMs: Number(report.applyPendingMs ?? 0),
    checkpointPendingMs: Number(report.checkpointPendingMs ?? 0),
    logPendingMs: Number(report.logPendingMs ?? 0),
    linkProblems: report.links?.problems?.map(({ peer = "", address = "", problem = "" }) => ({
      peer,
      address,
      problem,
    })),
    consoleExposed: report.consoleExposed,
    configurationWarnings: report.configuration && warningsIn(report.configuration),
    certificates: certificates.map(({ port = "", expiresMs, ...files }) => {
      return { ...files, port, expires: new Date(numberOf(expiresMs)) };
    }),
    turns: turns.map(({ cause = "", cpuUs }) => ({ cause, cpuMs: numberOf(cpuUs) / 1_000 })),
    heartbeatMs: report.heartbeatMs || undefined,
    electionTimeoutMs: report.electionTimeoutMs || undefined,
    backups: backups && {
      everyMs: numberOf(backups.everyMs),
      ageMs: numberOf(backups.ageMs),
      failing: backups.failing === true,
    },
    logWrites: {
      boundsMs: (logWrites?.boundsUs ?? []).map((bound) => Number(bound) / 1_000),
      counts: (logWrites?.counts ?? []).map(Number),
    },
    leaderships: leaderships.map(({ timeMs, leader, cause, reason = "" }) => {
      return {
        time: new Date(numberOf(timeMs)),
        leader: leader || undefined,
        cause: cause || undefined,
        reason,
      };
    }),
  };
}

function warningsIn({
  warnings = [],
}: NonNullable<Report["configuration"]>): ReportInfo["configurationWarnings"] {
  return warnings.map(({ check = "", problem = "", advice = "" }) => ({ check, problem, advice }));
}
