import { expect, it } from "vitest";
import type { Member, Report, Status } from "../api/messages.ts";
import { findingsOf, leadershipIn, withoutLostLeader } from "./findings.ts";

// The health checks are tested elsewhere. These tests verify that every field of a member's report is passed
// to them.

const NOW_MS = 1_800_000_000_000;
const DAY_MS = 86_400_000;

type Change = Partial<Member>;

/** Returns the findings for a healthy cluster led by n1, after applying `changes` to its nodes. */
function found(...changes: Change[]): string[] {
  const nodes = [0, 1, 2].map((at): Member => {
    const { status, report, ...member } = changes[at] ?? {};
    const healthy: Status = {
      role: at === 0 ? "ROLE_LEADER" : "ROLE_FOLLOWER",
      ...{ term: "2", leaderId: "1", historyId: "ab", version: "1.0.0" },
      ...{ commitIndex: "20000", appliedIndex: "20000", stateHash: "aa" },
    };
    const responses = {
      status: { ...healthy, ...status },
      report: {
        timeMs: String(NOW_MS),
        backups: { ageMs: "1", everyMs: "10" },
        configuration: {},
        ...report,
      },
    };
    const known = { name: `n${at + 1}`, clientEndpoint: `h:${at + 1}`, format: 12, ...member };
    return member.problem === undefined ? { ...known, ...responses } : known;
  });
  return findingsOf(nodes).map(({ severity, check, node }) => `${severity} ${check} ${node ?? "cluster"}`);
}

const certificate = { port: "client", expiresMs: String(NOW_MS + 90 * DAY_MS) };
const elections = (change: { cause?: string; reason: string }): Report => ({
  leaderships: Array.from({ length: 4 }, () => ({ timeMs: String(NOW_MS - 1), leader: "n1", ...change })),
});

it("the console reports no findings for a healthy cluster", () => expect(found()).toEqual([]));

it.each<[string, Report]>([
  ["wrong space n1", { spaceBytes: "990", spaceBytesMax: "1000" }],
  ["wrong space n1", { spaceBytesMax: "1" }],
  ["risky space n1", { spaceBytes: "900", spaceBytesMax: "1000" }],
  ["risky disk n1", { diskFreeBytes: "1610612736", diskMinBytes: "1073741824" }],
  ["wrong disk n1", { auditRecordsLost: "3" }],
  ["wrong responses n1", { readsWithoutMemory: "3" }],
  ["risky log output n1", { logLinesDropped: "3" }],
  ["risky memory n1", { heapShare: 720 }],
  ["risky watches n1", { clientWatches: "90", clientWatchesMax: "100" }],
  [
    "risky log writes n1",
    { logWrites: { boundsUs: ["1000", "250000", "500000"], counts: ["90", "0", "10"] } },
  ],
  ["risky standstill n1", { turns: [{ cause: "apply", cpuUs: "400000" }] }],
  ["note console n1", { consoleExposed: true }],
  ["note console n1", { consoleExposed: true, configuration: { warnings: [{ check: "console" }] } }],
  ["note peer port n1", { configuration: { warnings: [{ check: "peer port" }] } }],
  ["risky certificates n1", { certificates: [{ ...certificate, expiresMs: String(NOW_MS + DAY_MS) }] }],
  ["risky certificates n1", { certificates: [{ ...certificate, filesProblem: "no list" }] }],
  ["wrong backups n1", { backups: { ageMs: "21", everyMs: "10" } }],
  ["risky backups n1", { backups: { ageMs: "1", everyMs: "10", failing: true } }],
  ["risky clocks cluster", { timeMs: String(NOW_MS + 60_000) }],
  ["risky elections cluster", elections({ cause: "silence", reason: "it timed out" })],
])("finds %s in the leader's report %j", (finding, report) => expect(found({ report })).toEqual([finding]));

it.each<[string[], Change]>([
  [["wrong reachable n2", "risky margin cluster"], { problem: "connection refused" }],
  [["note reachable n2"], { problem: "it runs an older version", isUnknown: true }],
  [["wrong network n2", "risky margin cluster"], { status: { leaderId: "0" } }],
  [["wrong network n2", "risky margin cluster"], { status: { unheard: true } }],
  [["wrong network n2", "risky margin cluster"], { status: { stalled: true } }],
  [["wrong state cluster"], { status: { stateHash: "bb" } }],
  [["wrong history cluster"], { status: { historyId: "cd" } }],
  [["wrong disk n2"], { status: { diskLow: true } }],
  [["wrong memory n2"], { status: { memoryLow: true } }],
  [["risky lag n2"], { status: { appliedIndex: "1" } }],
  [["risky versions cluster"], { status: { version: "0.9.0" } }],
  [["risky versions cluster"], { format: 11 }],
  [["risky address n2"], { clientEndpoint: "0.0.0.0:7400" }],
  [["risky margin cluster", "note learner n2"], { learner: true }],
])("reports the findings %j for a follower with %j", (findings, change) =>
  expect(found({}, change)).toEqual(findings),
);

it("compares the zones and the timings of the nodes", () => {
  expect(found({ zone: "a" }, { zone: "a" }, { zone: "b" })).toEqual(["risky zones cluster"]);
  const timed = (heartbeatMs: number): Change => ({ report: { heartbeatMs, electionTimeoutMs: 1_000 } });
  expect(found(timed(50), timed(100))).toEqual(["risky timing cluster"]);
});

it("ignores planned changes of leader", () =>
  expect(found({ report: elections({ cause: "transfer", reason: "any words" }) })).toEqual([]));

it("a node that reaches no majority has no leader, even while it still believes in one", () => {
  const member = (name, role) => ({
    name,
    memberId: name,
    ...(role && { status: { role, term: "2", leaderId: "n1" } }),
  });
  const stateOf = (own, ...roles) =>
    leadershipIn(withoutLostLeader({ own, nodes: roles.map((role, at) => member(`n${at + 1}`, role)) }).nodes)
      .state;
  const [leader, follower] = ["ROLE_LEADER", "ROLE_FOLLOWER"];
  expect(stateOf("n1", leader, follower, undefined)).toBe("led");
  expect(stateOf("n2", leader, follower, undefined, undefined, undefined)).toBe("led");
  expect(stateOf("n1", leader, undefined, undefined)).not.toBe("led");
  expect(stateOf("n2", undefined, follower, undefined)).not.toBe("led");
});
