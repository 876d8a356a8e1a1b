import { expect, it } from "vitest";
import { type CommandBody, type Placement, StateMachine } from "../../state-machine/index.ts";
import { UnusableDataDirectory } from "../../storage/errors.ts";
import type { Done } from "../requests/proposals.ts";
import { MemberPublisher } from "./member-publisher.ts";

/** A fake node whose proposals are applied manually by the test. */
class FakeNode {
  readonly machine = new StateMachine({ change: () => undefined });
  peerAddress = "h:1";
  readonly memberList = { level: 0 };
  readonly raft = { leader: 1, isFirstLeader: false };
  readonly proposed: { body: CommandBody; done: Done }[] = [];
  readonly complaints: string[] = [];

  publisher(placement?: Placement): MemberPublisher {
    return new MemberPublisher({
      about: { ...about, placement },
      memberList: this.memberList,
      raft: this.raft,
      state: this,
      requests: { submitBody: (body, _fence, done) => this.proposed.push({ body, done }) },
      turns: { guard: (work) => expect(work).toThrow() },
      decommission: {
        disown: (message) => {
          this.complaints.push(message);
          return new UnusableDataDirectory(message);
        },
      },
      peerAddress: () => this.peerAddress,
    });
  }

  apply(body: CommandBody): void {
    const command = { sessionId: 0, sequence: 0, lowestPending: 0, fence: undefined, body };
    const { results } = this.machine.apply(this.machine.appliedIndex + 1, 1, [command]);
    for (const { done } of this.proposed.splice(0)) for (const result of results) done(result);
  }
}

const about = { memberId: 1, name: "n1", clientEndpoint: "c:1", format: 3, incarnation: "aa" };

it("publishes the member record until it is applied, and again when it changes", () => {
  const node = new FakeNode();
  const publisher = node.publisher();
  publisher.tick(0);
  publisher.tick(1);
  const [first] = node.proposed;
  expect(node.proposed).toHaveLength(1);
  expect(first?.body).toMatchObject({ ...about, peerAddress: "h:1" });
  if (first !== undefined) node.apply(first.body);
  publisher.tick(5_000);
  expect(node.proposed).toEqual([]);
  node.peerAddress = "h:2";
  publisher.tick(10_000);
  expect(node.proposed).toHaveLength(1);
});

it("retries a failed member record after a delay, or immediately after a leader change", () => {
  const node = new FakeNode();
  const publisher = node.publisher();
  publisher.tick(0);
  node.proposed.splice(0)[0]?.done({ kind: "failure", code: "NO_QUORUM", message: "" });
  publisher.tick(10);
  expect(node.proposed).toEqual([]);
  publisher.leaderChanged();
  publisher.tick(20);
  expect(node.proposed).toHaveLength(1);
});

it("publishes zone and leader priority once, and withdraws them", () => {
  const node = new FakeNode();
  const east = { zone: "east", leaderPriority: 70, seeksVote: false };
  const publisher = node.publisher(east);
  let nowMs = 0;
  /** Returns the next published record, and applies it. */
  const told = (): unknown => {
    nowMs += 5_000;
    publisher.tick(nowMs);
    const body = node.proposed[0]?.body;
    if (body !== undefined) node.apply(body);
    return body?.kind === "member" ? (body.placement ?? "none") : undefined;
  };
  expect([told(), told()]).toEqual([east, undefined]);
  const moved = node.publisher();
  moved.tick(0);
  expect(node.proposed).toMatchObject([{ body: { placement: undefined } }]);
});

it("publishes no member record while the node's peer address is unknown", () => {
  const node = new FakeNode();
  node.peerAddress = "";
  node.publisher().tick(0);
  expect(node.proposed).toEqual([]);
});

it("detects that the cluster has bound the member to another data directory", () => {
  const node = new FakeNode();
  node.apply({ kind: "member", ...about, incarnation: "bb", peerAddress: "h:1", format: 1 });
  const publisher = node.publisher();
  publisher.tick(0);
  const [mine] = node.proposed;
  if (mine !== undefined) node.apply(mine.body);
  expect(node.complaints).toEqual([expect.stringMatching(/another data directory/)]);
});

it("keeps the directory, and retries, if its record is rejected for another reason", () => {
  const node = new FakeNode();
  node.apply({ kind: "member", ...about, peerAddress: "h:1", format: 15, clusterLevel: 15 });
  const publisher = node.publisher();
  publisher.tick(0);
  const [mine] = node.proposed;
  if (mine !== undefined) node.apply(mine.body);
  publisher.tick(5_000);
  expect(node.proposed).toHaveLength(1);
  expect(node.complaints).toEqual([]);
});

it("stops at a snapshot whose feature level it lacks", () => {
  const node = new FakeNode();
  node.publisher().installed();
  node.apply({ kind: "member", ...about, memberId: 2, peerAddress: "h:2", format: 15, clusterLevel: 15 });
  expect(() => node.publisher().installed()).toThrow(/too old .* level 15/);
});

it("records its own level as soon as it is the first leader of a new cluster", () => {
  const node = new FakeNode();
  node.raft.isFirstLeader = true;
  node.publisher().leaderChanged();
  expect(node.proposed).toMatchObject([{ body: { clusterLevel: about.format } }]);
});

it("records the level as soon as its own record has completed an upgrade", () => {
  const node = new FakeNode();
  node.publisher().tick(0);
  node.memberList.level = about.format;
  node.apply(node.proposed[0].body);
  expect(node.proposed).toMatchObject([{ body: { clusterLevel: about.format } }]);
});
