import { create } from "@bufbuild/protobuf";
import { PeerMessageSchema } from "@quorate/proto";
import { describe, expect, it } from "vitest";
import type { Proposal, Raft } from "../../raft/index.js";
import type { Result } from "../../state-machine/index.js";
import type { Failure } from "../failure.js";
import type { PeerMessageContent } from "../peer-outbox.js";
import { ProposalRoute } from "./proposal-route.js";
import { Proposals, sessionless } from "./proposals.js";

type Reason = Extract<Proposal, { accepted: false }>["reason"];

const CODES: readonly (readonly [Reason, Failure["code"]])[] = [
  ["overloaded", "OVERLOADED"],
  ["notLeader", "NO_QUORUM"],
  ["transferring", "NO_QUORUM"],
];

/**
 * Nodes 1, the leader, and 2, whose Raft refuses everything for `reason`; what one sends the other gets at
 * once.
 */
function refusing(reason: Reason) {
  const outcomes: (Result | Failure)[] = [];
  const nodes = [1, 2].map((self) => {
    const propose = (): Proposal => ({ accepted: false, reason });
    const raft = { leader: 1, isLed: true, propose, status: () => ({}) } as unknown as Raft;
    const proposals = new Proposals({ origin: BigInt(self), firstBatchId: self * 1_000, patienceMs: 1_000 });
    const queue = (to: number, content: PeerMessageContent): void => {
      const receiver = nodes[to - 1]?.route;
      const { message } = create(PeerMessageSchema, { message: content });
      if (message.case === "propose") receiver?.proposed(self, message.value);
      else if (message.case === "proposeRejected") receiver?.rejected(message);
    };
    const route: ProposalRoute = new ProposalRoute({ self, raft, proposals, outbox: { queue } });
    const put = (): void => {
      proposals.collect(sessionless({ kind: "revoke", lease: 1 }), (outcome) => outcomes.push(outcome));
      route.propose(0);
    };
    return { route, proposals, put };
  });
  return { nodes, outcomes };
}

describe("a mutation that the leader's log does not take", () => {
  it.each(CODES)("for the reason %s fails with %s, at the leader and at a follower alike", (reason, code) => {
    const { nodes, outcomes } = refusing(reason);
    for (const { put, proposals } of nodes) {
      put();
      expect(proposals.pending).toBe(0);
    }
    expect(outcomes).toMatchObject([
      { kind: "failure", code },
      { kind: "failure", code },
    ]);
  });
});

describe("a mutation asked of a leader that hands over", () => {
  /** A node that leads and hands over, and what it sends to whom. */
  function handingOver() {
    const sent: number[] = [];
    const outcomes: (Result | Failure)[] = [];
    const raft = { leader: 1, isLed: true, isTransferring: true, propose: () => expect.fail() };
    const proposals = new Proposals({ origin: 1n, firstBatchId: 1, patienceMs: 1_000 });
    const outbox = { queue: (to: number) => sent.push(to) };
    const route = new ProposalRoute({ self: 1, raft: raft as unknown as Raft, proposals, outbox });
    route.propose(0);
    proposals.collect(sessionless({ kind: "revoke", lease: 1 }), (outcome) => outcomes.push(outcome));
    return { sent, outcomes, raft, route };
  }

  it("waits until the next leader is known, and goes there", () => {
    const { sent, outcomes, raft, route } = handingOver();
    route.propose(10);
    Object.assign(raft, { leader: 0, isLed: false, isTransferring: false });
    route.propose(20);
    expect([sent, outcomes]).toEqual([[], []]);
    Object.assign(raft, { leader: 2, isLed: true });
    route.propose(30);
    expect([sent, outcomes]).toEqual([[2], []]);
  });

  it("is refused when there is none for too long", () => {
    const { outcomes, raft, route } = handingOver();
    Object.assign(raft, { leader: 0, isLed: false, isTransferring: false });
    route.propose(10_000);
    expect(outcomes).toMatchObject([{ code: "NO_QUORUM" }]);
  });
});
