import { type Member, numberOf } from "../api/messages.js";
import { span } from "../parts/quantity.js";
import type { Finding } from "./finding.js";
import { isCutOff, knowsLeader } from "./node-findings.js";

/** How far clocks may differ, in milliseconds, beyond the time that the slowest node takes to answer. */
const CLOCKS_APART_MS = 1_000;
const ANSWER_MS = 1_500;
/** So many unplanned changes of leader within this time, in milliseconds, are too many. */
const LEADER_CHANGES_MAX = 3;
const LEADER_CHANGES_MS = 900_000;
const plannedChange = /handed over|has just started/;

/** What is wrong or risky with a cluster as a whole. */
export function clusterFindings(members: readonly Member[]): Finding[] {
  return [
    ...leader(members),
    ...margin(members),
    ...zones(members),
    ...differences(members),
    ...clocks(members),
    ...restless(members),
  ];
}

const majorityOf = (voters: number): number => Math.floor(voters / 2) + 1;
const votersOf = (members: readonly Member[]): Member[] => members.filter(({ learner }) => learner !== true);

function leader(members: readonly Member[]): Finding[] {
  if (members.some(({ status }) => status?.role === "ROLE_LEADER")) return [];
  if (members.some(knowsLeader)) {
    return [
      {
        severity: "risky",
        problem: "the leader cannot be reached from this node",
        advice: "Check its --client-advertise, its certificate, and the network in between.",
      },
    ];
  }
  const voters = votersOf(members).length;
  return [
    {
      severity: "wrong",
      problem: "no node leads, so writes fail",
      advice: `Start nodes until ${majorityOf(voters)} of ${voters} voters run. If too few are left for good: \`quorate runbook quorum-lost\``,
    },
  ];
}

function margin(members: readonly Member[]): Finding[] {
  const voters = votersOf(members);
  const running = voters.filter(
    (voter) =>
      voter.status !== undefined &&
      voter.status.unheard !== true &&
      voter.status.stalled !== true &&
      !isCutOff(voter, members),
  ).length;
  if (voters.length === 1) {
    return [
      {
        severity: "note",
        problem: "there is a single voter: while it is down nothing is served, and its disk is the only copy",
        advice: "For more than a trial add two: `quorate member add`",
      },
    ];
  }
  if (running !== majorityOf(voters.length)) return [];
  return [
    {
      severity: "risky",
      problem: `the cluster stops if one more voter fails: ${running} of ${voters.length} work, and all of those are needed`,
      advice:
        running < voters.length ? "Bring the others back first of all." : "Add a member, and promote it.",
    },
  ];
}

/** Whether the cluster would lose its majority with one zone. */
function zones(members: readonly Member[]): Finding[] {
  const voters = votersOf(members);
  const names = new Set(voters.map(({ zone = "" }) => zone));
  if (names.size < 2) return [];
  return [...names].flatMap((zone): Finding[] => {
    const left = voters.filter((voter) => (voter.zone ?? "") !== zone).length;
    if (zone === "" || left >= majorityOf(voters.length)) return [];
    const problem = `the cluster stops with the zone ${zone}: ${voters.length - left} of ${voters.length} voters are there`;
    return [{ severity: "risky", problem, advice: "Spread the voters, so that no zone has half of them." }];
  });
}

function differences(members: readonly Member[]): Finding[] {
  const told = (about: (member: Member) => string | undefined): string | undefined => {
    const each = members.flatMap((member) => {
      const text = about(member);
      return text === undefined ? [] : [{ text, name: member.name }];
    });
    if (new Set(each.map(({ text }) => text)).size < 2) return undefined;
    return each.map(({ text, name }) => `${name} ${text}`).join(", ");
  };
  const versions = told(({ status }) => status?.version);
  const timings = told(({ report }) =>
    report?.heartbeatMs === undefined
      ? undefined
      : `${report.heartbeatMs} and ${report.electionTimeoutMs} ms`,
  );
  const findings: Finding[] = [];
  if (versions !== undefined) {
    const advice =
      "Upgrade the others, one at a time. `quorate cluster level` shows what has to wait for that.";
    findings.push({ severity: "risky", problem: `the nodes run different versions: ${versions}`, advice });
  }
  if (timings !== undefined) {
    const advice = "Start all of them with the same --heartbeat-ms and --election-timeout-ms, one at a time.";
    const problem = `nodes have different heartbeats and election timeouts: ${timings}`;
    findings.push({ severity: "risky", problem, advice });
  }
  return findings;
}

function clocks(members: readonly Member[]): Finding[] {
  const told = members
    .flatMap(({ name, report }) => (report === undefined ? [] : [{ name, timeMs: numberOf(report.timeMs) }]))
    .sort((a, b) => a.timeMs - b.timeMs);
  const [slow, fast] = [told[0], told.at(-1)];
  const apartMs = (fast?.timeMs ?? 0) - (slow?.timeMs ?? 0);
  if (apartMs < CLOCKS_APART_MS + ANSWER_MS) return [];
  return [
    {
      severity: "risky",
      problem: `the clock of ${fast?.name} is some ${span(apartMs)} ahead of that of ${slow?.name}`,
      advice: "Synchronize them with an NTP service: `quorate runbook clock-jump`",
    },
  ];
}

function restless(members: readonly Member[]): Finding[] {
  const { report } = members.find(({ status }) => status?.role === "ROLE_LEADER") ?? {};
  const sinceMs = numberOf(report?.timeMs) - LEADER_CHANGES_MS;
  const changes = (report?.leaderships ?? []).filter(
    ({ leader: name = "", timeMs, reason = "" }) =>
      name !== "" && numberOf(timeMs) > sinceMs && !plannedChange.test(reason),
  );
  if (changes.length <= LEADER_CHANGES_MAX) return [];
  const problem = `the leader changed ${changes.length} times within ${span(LEADER_CHANGES_MS)}, last because ${changes[0]?.reason}`;
  const advice =
    "A disk, a network or processors are too slow for the election timeout: `quorate runbook slow-disk`";
  return [{ severity: "risky", problem, advice }];
}
