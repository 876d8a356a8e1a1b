import { describe, expect, it } from "vitest";
import type { Member, NodeStatus } from "#sdk";
import { type StatusResult, viewOf } from "./cluster-view.ts";

const member = (name: string, clientEndpoint: string): Member => ({
  name,
  memberId: "",
  peerAddress: "",
  clientEndpoint,
  learner: false,
  leader: false,
  format: 0,
  zone: "",
  leaderPriority: 50,
});

const status = (name: string, role: NodeStatus["role"]): NodeStatus => ({
  name,
  memberId: "",
  clusterId: "",
  historyId: "0123456789abcdef",
  endpoint: "",
  role,
  term: 2,
  leaderId: undefined,
  revision: 7,
  compactedRevision: 0,
  appliedIndex: 9,
  commitIndex: 9,
  stateHash: "",
  version: "",
  keyCount: 0,
  leaseCount: 0,
  logFirstIndex: 1,
  watchCount: 0,
  unheard: false,
  diskLow: false,
  memoryLow: false,
});

const refused = { problem: "connection refused" };

const summary = (
  members: readonly Member[],
  responses: readonly (readonly [string, StatusResult])[],
): string[] =>
  viewOf(members, new Map(responses)).nodes.map(({ name, endpoint, role }) => `${name} ${endpoint} ${role}`);

describe("the status of a cluster", () => {
  it("lists all members sorted by name, including unreachable ones", () => {
    const members = [member("n10", "h:10"), member("n2", "h:2"), member("n1", "h:1")];
    expect(
      summary(members, [
        ["h:2", status("n2", "leader")],
        ["h:1", refused],
        ["h:10", status("n10", "follower")],
      ]),
    ).toEqual(["n1 h:1 unreachable", "n2 h:2 leader", "n10 h:10 follower"]);
  });

  it("lists nodes of other clusters that have the same name", () => {
    const other = { ...status("n1", "leader"), historyId: "fedcba9876543210" };
    const responses = [
      ["h:1", status("n1", "leader")],
      ["h:9", other],
    ] as const;
    expect(summary([member("n1", "h:1")], responses)).toEqual(["n1 h:1 leader", "n1 h:9 leader"]);
  });

  it("lists a node once if it gets its history ID between the responses at two addresses", () => {
    const responses = [
      ["q1:1", { ...status("n1", "leader"), historyId: undefined }],
      ["h:1", status("n1", "leader")],
    ] as const;
    expect(summary([member("n1", "h:1")], responses)).toEqual(["n1 q1:1 leader"]);
  });

  it("distinguishes a follower that cannot reach the leader from a healthy follower", () => {
    const responses = [
      ["h:1", status("n1", "leader")],
      ["h:2", { ...status("n2", "follower"), unheard: true }],
    ] as const;
    expect(summary([], responses)).toEqual(["n1 h:1 leader", "n2 h:2 unheard"]);
  });

  it("lists a node once, under the first configured endpoint, even if it advertises another", () => {
    expect(
      summary(
        [member("n1", "inside:1")],
        [
          ["outside:1", status("n1", "leader")],
          ["inside:1", refused],
        ],
      ),
    ).toEqual(["n1 outside:1 leader"]);
  });

  it("separately reports an unreachable endpoint that belongs to no member", () => {
    const members = [member("n1", "h:1"), member("n2", "h:2")];
    const responses = new Map<string, StatusResult>([
      ["h:1", status("n1", "leader")],
      ["h:2", refused],
      ["removed:1", refused],
    ]);
    expect(summary(members, [...responses])).toEqual(["n1 h:1 leader", "n2 h:2 unreachable"]);
    expect(viewOf(members, responses).strangers).toEqual(["removed:1"]);
  });

  it("matches an endpoint to a member by its peer address, as in a container network", () => {
    const inside = (name: string, port: number): Member => {
      return { ...member(name, `127.0.0.1:${port}`), peerAddress: `${name}:7401` };
    };
    const members = [inside("q1", 7400), inside("q2", 7410)];
    const responses = new Map<string, StatusResult>([
      ["q1:7400", status("q1", "leader")],
      ["q2:7400", refused],
      ["q3:7400", refused],
      ["q1:7499", refused],
    ]);
    expect(viewOf(members, responses).strangers).toEqual(["q3:7400", "q1:7499"]);
  });

  it("lists every endpoint while the member list is unavailable", () => {
    expect(summary([], [["h:1", refused]])).toEqual(["null h:1 unreachable"]);
    expect(viewOf([], new Map([["h:1", refused]])).strangers).toEqual([]);
  });

  it("identifies the leader, even from its followers' reports, and detects a cluster that has not formed", () => {
    const leadership = (...responses: readonly StatusResult[]): unknown =>
      viewOf(
        [{ ...member("n1", "h:1"), memberId: "m1" }],
        new Map(responses.map((each, at) => [`h:${at}`, each])),
      ).leadership;
    const led = { ...status("n2", "follower"), leaderId: "m1" };
    expect(leadership(status("n1", "leader"), led)).toEqual({
      state: "led",
      leader: "n1",
      isReachable: true,
    });
    expect(leadership(refused, led)).toEqual({ state: "led", leader: "n1", isReachable: false });
    expect(leadership({ ...led, leaderId: "m9" })).toMatchObject({ leader: "m9" });
    // A node's report of the leader is ignored if the node cannot reach that leader, or if its term is older.
    const elsewhere = { ...led, name: "n3", leaderId: "m3", term: 1 };
    expect(leadership({ ...led, unheard: true }, elsewhere)).toMatchObject({ leader: "m3" });
    expect(leadership(elsewhere, led)).toMatchObject({ leader: "n1" });
    expect(leadership(refused, status("n2", "candidate"))).toEqual({ state: "leaderless" });
    expect(leadership(refused, refused)).toEqual({ state: "leaderless" });
    const waiting = { ...status("n2", "follower"), historyId: undefined };
    expect(leadership(refused, waiting)).toEqual({ state: "not-begun" });
  });
});
