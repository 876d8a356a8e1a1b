import { describe, expect, it } from "vitest";
import { checkHealth } from "./checks.ts";
import { clusterFindings } from "./cluster-checks.ts";
import { nodeFindings } from "./node-checks.ts";
import {
  type ClusterSurvey,
  leadershipOf,
  type MemberInfo,
  type NodeSurvey,
  type ReportInfo,
  type StatusInfo,
} from "./survey.ts";

const now = new Date("2026-12-21T03:00:00Z");
const DAY_MS = 86_400_000;

const status: StatusInfo = {
  name: "",
  memberId: "1",
  clusterId: "",
  historyId: "0123456789abcdef",
  role: "follower",
  term: 2,
  leaderId: "m1",
  appliedIndex: 50_000,
  commitIndex: 50_000,
  stateHash: "aa",
  version: "1.0.0",
  leaseCount: 5,
  unheard: false,
  diskLow: false,
  memoryLow: false,
};

const report: ReportInfo = {
  time: now,
  heapShare: 0.2,
  diskFreeBytes: 9_000,
  diskMinBytes: 1_000,
  spaceBytes: 10,
  spaceBytesMax: 100,
  leasesMax: 1_000,
  clientWatches: 10,
  clientWatchesMax: 1_000,
  certificates: [{ port: "client", expires: new Date(now.getTime() + 90 * DAY_MS) }],
  backups: { everyMs: 1_000, ageMs: 900, failing: false },
  turns: [{ cause: "apply", cpuMs: 60 }],
  heartbeatMs: 100,
  electionTimeoutMs: 1_000,
  leaderships: [],
  configurationWarnings: [],
  logWrites: { boundsMs: [1, 1_000], counts: [100, 0, 0] },
};

type Change = Partial<Omit<NodeSurvey, "status" | "report">> & {
  readonly role?: string;
  readonly status?: Partial<StatusInfo> | undefined;
  readonly report?: Partial<ReportInfo> | undefined;
};

/** A survey of three nodes led by n1, with overrides for each node; undefined makes a node unreachable. */
function survey(
  changes: readonly (Change | undefined)[] = [{}, {}, {}],
  zones: readonly string[] = [],
): ClusterSurvey {
  const nodes = changes.map((change, at): NodeSurvey => {
    const about = { name: `n${at + 1}`, endpoint: `h:${at + 1}`, problem: null };
    const silent = { status: undefined, report: undefined, clock: undefined };
    if (change === undefined) return { ...about, ...silent };
    const { role = at === 0 ? "leader" : "follower" } = change;
    return {
      ...about,
      clock: { aheadMs: 0, errorMs: 5 },
      ...change,
      status: { ...status, role, ...change.status },
      report: "report" in change && change.report === undefined ? undefined : { ...report, ...change.report },
    };
  });
  const members = nodes.map(({ name, endpoint }, at): MemberInfo => {
    const known = { name: name ?? "", clientEndpoint: endpoint, memberId: "", format: 7 };
    return { ...known, learner: false, zone: zones[at] ?? "" };
  });
  const leadership = leadershipOf(
    members,
    nodes.flatMap(({ status }) => status ?? []),
  );
  return { members, nodes, strangers: [], leadership };
}

/** The findings, formatted as `severity check node`. */
function found(given: ClusterSurvey): string[] {
  const findings = checkHealth(given);
  return findings.map(
    ({ severity, check, node }) => `${severity} ${check}${node === null ? "" : ` ${node}`}`,
  );
}

const elections = (count: number): ReportInfo["leaderships"] =>
  Array.from({ length: count }, (_, at) => {
    return { time: new Date(now.getTime() - at * 1_000), leader: "n1", reason: "it was tired" };
  });

describe("the health checks", () => {
  it("trusts followers' reports of an unreachable leader, and detects a cluster that has not formed", () => {
    const led = { status: { leaderId: "m1" }, role: "follower" } as const;
    expect(found(survey([undefined, led, led]))).toContain("risky leader m1");
    const lost = { status: { leaderId: undefined }, role: "follower" } as const;
    expect(found(survey([undefined, lost, lost]))).toContain("wrong leader");
    const waiting = { status: { historyId: undefined, leaderId: undefined }, role: "follower" } as const;
    expect(found(survey([undefined, waiting, waiting]))).toEqual(["wrong leader"]);
    const other = { ...waiting, status: { ...waiting.status, clusterId: "other" } };
    const [finding] = clusterFindings(survey([{ ...waiting }, waiting, other]));
    expect(finding?.problem).toMatch(/n1 and n2, and n3 were started as different clusters/);
  });

  it("reports a voter that is not ready, and does not count it towards the margin", () => {
    const status = { unreadyReason: "catching up with the leader" };
    expect(found(survey([{}, {}, { status }]))).toEqual(["risky ready n3", "risky margin"]);
    expect(found(survey([{}, {}, {}, { status, role: "learner" }]))).not.toContain("risky ready n4");
  });

  it("does not advise replacing unreachable nodes that the leader needs for its majority", () => {
    const advice = (...changes: (Change | undefined)[]) =>
      clusterFindings(survey(changes)).find(({ node }) => node === "n3")?.advice;
    expect(advice({}, undefined, undefined)).toContain("inside the cluster's network");
    expect(advice({}, {}, undefined)).toContain("replace it");
  });

  it("prefers a leader change's cause code to its message", () => {
    const after = (cause: string, reason: string): string[] => {
      const leaderships = elections(4).map((each) => ({ ...each, cause, reason }));
      return found(survey([{ report: { leaderships } }, {}, {}]));
    };
    expect(after("transfer", "reworded")).toEqual([]);
    expect(after("start", "reworded")).toEqual([]);
    expect(after("silence", "leadership was not handed over")).toEqual(["risky elections"]);
  });

  it("notes a console that exposes keys", () => {
    expect(found(survey([{}, { report: { consoleExposed: true } }, {}]))).toEqual(["note console n2"]);
  });

  it("reports no findings for a healthy cluster", () => {
    expect(found(survey())).toEqual([]);
    expect(found(survey([{}, {}, {}], ["a", "b", "c"]))).toEqual([]);
  });

  it("advises renewing a node's expired certificate instead of replacing the member", () => {
    const given = survey([{}, {}, undefined]);
    const problem = "UNAVAILABLE: certificate has expired";
    const nodes = given.nodes.map((node) => (node.status === undefined ? { ...node, problem } : node));
    const finding = clusterFindings({ ...given, nodes }).find(({ check }) => check === "reachable");
    expect(finding?.advice).toContain("quorate runbook expired-certificate");
    expect(finding?.advice).not.toContain("new member");
  });

  it("reports a zone whose loss would break the quorum", () => {
    expect(found(survey([{}, {}, {}], ["a", "b", "b"]))).toEqual(["risky zones"]);
  });

  it.each<[string, (Change | undefined)[], string[]]>([
    ["one that is down", [{}, {}, undefined], ["wrong reachable n3", "risky margin"]],
    ["one that waits for the others", [{}, {}, { status: { term: 0 } }], ["wrong joined n3", "risky margin"]],
    ["one of five", [{}, {}, {}, {}, undefined], ["wrong reachable n5"]],
    [
      "all that are down",
      [undefined, undefined, undefined],
      ["wrong reachable", "wrong reachable n1", "wrong reachable n2", "wrong reachable n3"],
    ],
    [
      "no leader",
      [{ role: "candidate", status: { leaderId: undefined } }, undefined, undefined],
      ["wrong leader", "wrong reachable n2", "wrong reachable n3"],
    ],
    ["two voters", [{}, {}], ["risky margin"]],
    ["a single one", [{}], ["note margin"]],
    ["four", [{}, {}, {}, {}], ["note margin"]],
    ["other versions", [{}, {}, { status: { version: "0.9.0" } }], ["risky versions"]],
    ["other histories", [{}, {}, { status: { historyId: "f".repeat(16) } }], ["wrong history"]],
    ["another state", [{}, {}, { status: { stateHash: "bb" } }], ["wrong state"]],
    ["lag", [{}, {}, { status: { appliedIndex: 20_000 } }], ["risky lag n3"]],
    ["one that is not heard", [{}, {}, { status: { unheard: true } }], ["wrong network n3", "risky margin"]],
    [
      "one that gets no entries",
      [{}, {}, { status: { stalled: true } }],
      ["wrong network n3", "risky margin"],
    ],
    [
      "one that is cut off",
      [{}, {}, { status: { leaderId: undefined } }],
      ["wrong network n3", "risky margin"],
    ],
    ["a clock that is ahead", [{}, {}, { clock: { aheadMs: 3_000, errorMs: 5 } }], ["risky clocks"]],
    ["a clock that nobody can tell", [{}, {}, { clock: { aheadMs: 1_500, errorMs: 900 } }], []],
    ["elections", [{ report: { leaderships: elections(4) } }, {}, {}], ["risky elections"]],
    ["few of them", [{ report: { leaderships: elections(3) } }, {}, {}], []],
    ["a full disk", [{}, { status: { diskLow: true } }, {}], ["wrong disk n2"]],
    [
      "a full disk without a report",
      [{}, { status: { diskLow: true }, report: undefined }, {}],
      ["wrong disk n2", "note rights"],
    ],
    ["nothing without limits", [{ report: { leasesMax: 0, clientWatchesMax: 0 } }, {}, {}], []],
    [
      "many retained results",
      [{}, { report: { retainedResultBytes: 90, retainedResultBytesMax: 100 } }, {}],
      ["risky results n2"],
    ],
    ["one that fills", [{}, { report: { diskFreeBytes: 1_900 } }, {}], ["risky disk n2"]],
    ["little memory", [{}, { status: { memoryLow: true } }, {}], ["wrong memory n2"]],
    ["less and less memory", [{}, { report: { heapShare: 0.75 } }, {}], ["risky memory n2"]],
    ["little space", [{ report: { spaceBytes: 85 } }, {}, {}], ["risky space n1"]],
    ["no space", [{ report: { spaceBytes: 99 } }, {}, {}], ["wrong space n1"]],
    ["growth that was stopped", [{ report: { spaceBytesMax: 1 } }, {}, {}], ["wrong space n1"]],
    ["many leases", [{ status: { leaseCount: 900 } }, {}, {}], ["risky leases n1"]],
    ["many watches", [{}, { report: { clientWatches: 950 } }, {}], ["risky watches n2"]],
    [
      "certificates",
      [
        { report: { certificates: [{ port: "peer", expires: new Date(now.getTime() + 9 * DAY_MS) }] } },
        { report: { certificates: [{ port: "peer", expires: new Date(now.getTime() - 1) }] } },
        {},
      ],
      ["wrong certificates n2", "risky certificates n1"],
    ],
    [
      "a revocation list that is behind",
      [2, 1, 2].map((revoked) => ({
        report: {
          certificates: [{ port: "client", expires: new Date(now.getTime() + 90 * DAY_MS), revoked }],
        },
      })),
      ["risky certificates n2"],
    ],
    [
      "a slow disk",
      [{}, { report: { logWrites: { boundsMs: [1, 1_000], counts: [90, 10, 0] } } }, {}],
      ["risky log writes n2"],
    ],
    [
      "a standstill",
      [{}, { report: { turns: [{ cause: "collector", cpuMs: 400 }] } }, {}],
      ["risky standstill n2"],
    ],
    [
      "a backup that failed",
      [{ report: { backups: { everyMs: 1_000, ageMs: 900, failing: true } } }, {}, {}],
      ["risky backups n1"],
    ],
    [
      "an old one",
      [{ report: { backups: { everyMs: 1_000, ageMs: 2_100, failing: false } } }, {}, {}],
      ["wrong backups n1"],
    ],
    ["another election timeout", [{}, { report: { electionTimeoutMs: 3_000 } }, {}], ["risky timing"]],
    ["another heartbeat", [{}, { report: { heartbeatMs: 50 } }, {}], ["risky timing"]],
    [
      "nothing in a version that does not tell its timing",
      [{}, { report: { heartbeatMs: undefined, electionTimeoutMs: undefined } }, {}],
      [],
    ],
    ["a leader that makes none", [{ report: { backups: undefined } }, {}, {}], ["risky backups n1"]],
    ["a follower that would make none", [{}, { report: { backups: undefined } }, {}], ["note backups n2"]],
    ["one that tells nothing", [{}, { report: undefined }, {}], ["note rights"]],
  ])("the health checks detect %s", (_, changes, expected) => {
    expect(found(survey(changes))).toEqual(expected);
  });

  it("reports a rejected token, with the reason, instead of a healthy cluster", () => {
    const refused = { report: undefined, rejection: "the token is that of root" };
    const [finding] = nodeFindings(survey([refused, refused, refused]));
    expect(finding).toMatchObject({ severity: "wrong", check: "rights" });
    expect(finding?.problem).toContain(refused.rejection);
  });

  it("advises replacing a dead member only while there is a leader", () => {
    const advice = (given: ClusterSurvey): string => JSON.stringify(clusterFindings(given));
    expect(advice(survey([{}, {}, undefined]))).toContain("runbook damaged-data-directory");
    const alone = { status: { leaderId: undefined }, role: "follower" } as const;
    const lost = advice(survey([alone, undefined, undefined]));
    expect(lost).toContain("runbook quorum-lost");
    expect(lost).not.toMatch(/damaged-data-directory|member (?:add|remove|promote)/);
  });

  it("detects a member with a lower feature level regardless of its version string", () => {
    const { members, ...rest } = survey();
    const older = members.map((member) => (member.name === "n2" ? { ...member, format: 6 } : member));
    expect(found({ ...rest, members: older })).toEqual(["risky versions"]);
  });

  it("reports learners, and endpoints that belong to no member", () => {
    const { members, ...rest } = survey();
    const learner = { ...members[0], name: "n4", learner: true } as MemberInfo;
    expect(found({ ...rest, members: [...members, learner], strangers: ["x:1"] })).toEqual([
      "note learner n4",
      "note endpoints x:1",
    ]);
  });
});
