import { expect, it } from "vitest";
import type { Member, Report } from "../api/messages.js";
import { findingsOf } from "./findings.js";

const NOW_MS = 1_800_000_000_000;
const DAY_MS = 86_400_000;

/** A node that is well, with backups, but for what is given. */
function node(name: string, about: Partial<Member> = {}, report: Report = {}): Member {
  const role = name === "n1" ? "ROLE_LEADER" : "ROLE_FOLLOWER";
  return {
    name,
    status: { role, version: "1.0.0", commitIndex: "20000", appliedIndex: "20000", leaderId: "1" },
    report: { timeMs: String(NOW_MS), backups: { ageMs: "1", everyMs: "10" }, ...report },
    ...about,
  };
}

const told = (...members: Member[]): string[] =>
  findingsOf(members).map(({ severity, node: name = "all", problem }) => `${severity} ${name}: ${problem}`);

it("has nothing to say of a cluster that is well", () =>
  expect(told(node("n1"), node("n2"), node("n3"))).toEqual([]));

it("says what is wrong before what is risky, and names the node", () => {
  const silent = { name: "n3", problem: "connection refused" };
  const certificates = [{ port: "client", expiresMs: String(NOW_MS + 3 * DAY_MS) }];
  expect(told(node("n1", {}, { certificates }), node("n2"), silent)).toEqual([
    "wrong n3: connection refused",
    "risky all: the cluster stops if one more voter fails: 2 of 3 work, and all of those are needed",
    "risky n1: its certificate for the client port expires in 3d",
  ]);
});

it("does not count on a voter that is cut off", () => {
  const cutOff = node("n3", { status: { ...node("n3").status, leaderId: "0" } });
  expect(told(node("n1"), node("n2"), cutOff)).toEqual([
    "wrong n3: it runs, but does not hear the leader",
    "risky all: the cluster stops if one more voter fails: 2 of 3 work, and all of those are needed",
  ]);
});

it.each<[string, Report]>([
  [
    "its disk is soon short of room: 1.5 GiB are free",
    { diskFreeBytes: "1610612736", diskMinBytes: "1073741824" },
  ],
  ["its state nearly fills its memory", { heapShare: 720 }],
  ["keys and history take 900 bytes of 1000 bytes", { spaceBytes: "900", spaceBytesMax: "1000" }],
  [
    "one of its clients has 90 watches on a connection; the limit is 100",
    { clientWatches: "90", clientWatchesMax: "100" },
  ],
  [
    "since it started, one write to its log in a hundred took 250 ms or longer",
    { logWrites: { boundsUs: ["1000", "250000", "500000"], counts: ["90", "0", "10"] } },
  ],
  [
    "within the last minutes it stood still for 400 ms (apply)",
    { turns: [{ cause: "apply", cpuUs: "400000" }] },
  ],
])("finds that %s", (problem, report) =>
  expect(told(node("n1"), node("n2", {}, report), node("n3"))).toEqual([`risky n2: ${problem}`]),
);

it("compares clocks, versions and timings", () => {
  const other = node(
    "n3",
    {},
    { timeMs: String(NOW_MS + 60_000), heartbeatMs: 100, electionTimeoutMs: 1_000 },
  );
  const version = { status: { ...node("n2").status, version: "0.9.0" } };
  const timed = { heartbeatMs: 50, electionTimeoutMs: 1_000 };
  expect(told(node("n1", {}, timed), node("n2", version), other)).toEqual([
    "risky all: the nodes run different versions: n1 1.0.0, n2 0.9.0, n3 1.0.0",
    "risky all: nodes have different heartbeats and election timeouts: n1 50 and 1000 ms, n3 100 and 1000 ms",
    "risky all: the clock of n3 is some 1m ahead of that of n1",
  ]);
});

it("finds a zone without which nothing is served", () => {
  const zoned = ["a", "a", "b"].map((zone, at) => node(`n${at + 1}`, { zone }));
  expect(told(...zoned)).toEqual(["risky all: the cluster stops with the zone a: 2 of 3 voters are there"]);
});

it("finds a leader that changes too often, but for planned changes", () => {
  const changes = (reason: string) =>
    Array.from({ length: 4 }, () => ({ timeMs: String(NOW_MS - 1), leader: "n1", reason }));
  const after = (reason: string): string[] =>
    told(node("n1", {}, { leaderships: changes(reason) }), node("n2"), node("n3"));
  expect(after("it handed over")).toEqual([]);
  expect(after("it was not heard")[0]).toContain(
    "the leader changed 4 times within 15m, last because it was not heard",
  );
});

it("has a member that has never joined started, and one that has ended looked into", () => {
  const advice = (member: Member) =>
    findingsOf([node("n1"), member]).find((each) => each.node === "n2")?.advice;
  expect(advice({ name: "n2", learner: true })).toMatch(/^Start a node of this name with --join/);
  expect(advice({ name: "n2", clientEndpoint: "h:1" })).toMatch(/^The last lines of its log/);
});

it("tells of TLS files that cannot be used, of lists that are behind, and of a node without a report", () => {
  const port = { port: "client", expiresMs: String(NOW_MS + 90 * DAY_MS) };
  const { report: _, ...unreported } = node("n3");
  const findings = findingsOf([
    node("n1", {}, { certificates: [{ ...port, revoked: 2, filesProblem: "no list" }] }),
    node("n2", {}, { certificates: [{ ...port, revoked: 1 }] }),
    unreported,
  ]);
  expect(findings.map(({ node: name, problem }) => `${name}: ${problem}`)).toEqual([
    "n1: the TLS files of its client port cannot be used: no list",
    "n2: its client port knows 1 revoked certificate, another node 2",
    "n3: it gave no report: nothing is known of its disk, memory, certificates and backups",
  ]);
});
