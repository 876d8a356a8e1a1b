import { expect, it } from "vitest";
import type { StatusInfo } from "#common/health/survey";
import { type Departure, obstaclesTo, type Sample } from "./departure.ts";

/** How a node differs from a healthy follower of n1; "down" if it does not respond. */
type Difference = Partial<StatusInfo> | "down";
const healthy = {};

function sampleOf(...differences: Difference[]): Sample {
  const nodes = differences.map((difference, at) => {
    const [name, memberId] = [`n${at + 1}`, String(at + 1)];
    const status: StatusInfo = {
      ...{ name, memberId, clusterId: "c", historyId: "h", role: at === 0 ? "leader" : "follower" },
      ...{ term: 2, leaderId: "1", appliedIndex: 9, commitIndex: 9, stateHash: "", version: "" },
      ...{ leaseCount: 0, unheard: false, diskLow: false, memoryLow: false },
      ...(difference === "down" ? {} : difference),
    };
    const learner = status.role === "learner";
    const node = { name, endpoint: "", problem: null, report: undefined, clock: undefined };
    const member = { name, memberId, clientEndpoint: "", learner, format: 14, zone: "" };
    return { member, node: { ...node, status: difference === "down" ? undefined : status } };
  });
  return { members: nodes.map(({ member }) => member), nodes: nodes.map(({ node }) => node) };
}

const check = (sample: Sample, departure: Partial<Departure>): string =>
  obstaclesTo({ member: undefined, kind: "stop", voters: undefined, ...departure }, sample, sample).join(
    "; ",
  );

it("lets any member of a healthy cluster go, but not one that does not exist", () => {
  const sample = sampleOf(healthy, healthy, healthy);
  for (const member of [undefined, "n1", "3"]) expect(check(sample, { member, kind: "delete" })).toBe("");
  expect(check(sample, { member: "n4" })).toBe('there is no member "n4"');
  expect(check(sample, { voters: 5 })).toBe("the number of voters is 3, not 5");
});

it.each<[string, Difference]>([
  ["does not respond", "down"],
  ["does not respond", { memberId: "an earlier member" }],
  ["does not follow", { historyId: "of a copy" }],
  ["does not follow", { term: 1 }],
  ["catching up", { appliedIndex: 8 }],
  ["has stalled", { unreadyReason: "a sync has stalled" }],
  ["does not vote yet", { role: "learner" }],
])("keeps a second of three members while the third %s", (reason, third) => {
  const sample = sampleOf(healthy, healthy, third);
  for (const member of [undefined, "n2"])
    expect(check(sample, { member })).toMatch(RegExp(`n3: .*${reason}`));
  expect(check(sample, { member: "n3", kind: "delete" })).toBe("");
});

it("lets a second of five members stop, but keeps its data unless it is broken too", () => {
  const sample = sampleOf(healthy, healthy, healthy, healthy, "down");
  expect(check(sample, { member: "n2" })).toBe("");
  expect(check(sample, { member: "n2", kind: "delete" })).toContain("another member is not ready");
  expect(check(sampleOf(healthy, healthy, healthy, "down", "down"), { member: "n4", kind: "delete" })).toBe(
    "",
  );
});

it("keeps data that exists nowhere else", () => {
  const conflicting = sampleOf(healthy, healthy, { conflicting: true, unreadyReason: "a conflict" });
  expect(check(conflicting, { member: "n3", kind: "delete" })).toContain("the other members lack");
  expect(check(sampleOf(healthy), { member: "n1", kind: "delete" })).toContain("only 0 of 1 voters");
  expect(check(sampleOf("down", healthy, healthy), { member: "n1" })).toBe(
    "no leader responds; n1: it does not respond",
  );
});

it("says why a member does not respond, also if it is the leader", () => {
  const refused = ({ members, nodes }: Sample): Sample => ({
    members,
    nodes: nodes.map((node) => (node.status ? node : { ...node, problem: "the token needs TLS" })),
  });
  expect(check(refused(sampleOf(healthy, healthy, "down")), {})).toContain(
    "n3: it does not respond: the token needs TLS",
  );
  expect(check(refused(sampleOf("down", healthy, healthy)), {})).toBe(
    "no leader responds; n1: it does not respond: the token needs TLS",
  );
});
