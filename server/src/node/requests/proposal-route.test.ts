import { create } from "@bufbuild/protobuf";
import { describe, expect, it } from "vitest";
import { PeerMessageSchema } from "#proto";
import type { Proposal, Raft } from "../../raft/index.ts";
import type { Result } from "../../state-machine/index.ts";
import type { Failure } from "../failure.ts";
import type { PeerMessageContent } from "../peer-outbox.ts";
import { ProposalRoute } from "./proposal-route.ts";
import { Proposals, sessionless } from "./proposals.ts";

type Reason = Extract<Proposal, { accepted: false }>["reason"];

const CODES: readonly (readonly [Reason, Failure["code"]])[] = [
  ["overloaded", "OVERLOADED"],
  ["notLeader", "NO_QUORUM"],
  ["transferring", "NO_QUORUM"],
];

/** Leader 1 and follower 2, with instant message delivery. Raft rejects every proposal with `reason`. */
function refusing(reason: Reason) {
  const outcomes: (Result | Failure)[] = [];
  const nodes = [1, 2].map((self) => {
    const propose = (): Proposal => ({ accepted: false, reason });
    const raft = { leader: 1, isLed: true, propose, status: () => ({}) } as unknown as Raft;
    const proposals = new Proposals({ origin: BigInt(self), firstBatchId: self * 1_000, timeoutMs: 1_000 });
    const queue = (to: number, content: PeerMessageContent): void => {
      const receiver = nodes[to - 1]?.route;
      const { message } = create(PeerMessageSchema, { message: content });
      if (message.case === "propose") receiver?.proposed(self, message.value);
      else if (message.case === "proposeRejected") receiver?.rejected(message);
    };
    const route: ProposalRoute = new ProposalRoute({
      files: { isLost: false },
      self,
      raft,
      proposals,
      outbox: { queue },
    });
    const put = (): void => {
      proposals.collect(sessionless({ kind: "revoke", lease: 1 }), (outcome) => outcomes.push(outcome));
      route.propose(0);
    };
    return { route, proposals, put };
  });
  return { nodes, outcomes };
}

describe("a proposal that Raft rejects", () => {
  it.each(CODES)("a proposal rejected as %s fails with %s on both leader and follower", (reason, code) => {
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

describe("a write during a leadership transfer", () => {
  /** A leader that is transferring leadership, and the messages that it sends. */
  function handingOver() {
    const sent: number[] = [];
    const outcomes: (Result | Failure)[] = [];
    const raft = { leader: 1, isLed: true, isTransferring: true, propose: () => expect.fail() };
    const proposals = new Proposals({ origin: 1n, firstBatchId: 1, timeoutMs: 1_000 });
    const outbox = { queue: (to: number) => sent.push(to) };
    const route = new ProposalRoute({
      files: { isLost: false },
      self: 1,
      raft: raft as unknown as Raft,
      proposals,
      outbox,
    });
    route.propose(0);
    proposals.collect(sessionless({ kind: "revoke", lease: 1 }), (outcome) => outcomes.push(outcome));
    return { sent, outcomes, raft, route };
  }

  it("a write during a leadership transfer waits and is forwarded to the new leader", () => {
    const { sent, outcomes, raft, route } = handingOver();
    route.propose(10);
    Object.assign(raft, { leader: 0, isLed: false, isTransferring: false });
    route.propose(20);
    expect([sent, outcomes]).toEqual([[], []]);
    Object.assign(raft, { leader: 2, isLed: true });
    route.propose(30);
    expect([sent, outcomes]).toEqual([[2], []]);
  });

  it("a write during a leadership transfer is rejected if no new leader appears in time", () => {
    const { outcomes, raft, route } = handingOver();
    Object.assign(raft, { leader: 0, isLed: false, isTransferring: false });
    route.propose(10_000);
    expect(outcomes).toMatchObject([{ code: "NO_QUORUM" }]);
  });
});
