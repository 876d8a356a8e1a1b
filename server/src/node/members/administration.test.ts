import { describe, expect, it } from "vitest";
import type { AdministerResponse } from "#proto";
import type { Configuration, Raft } from "../../raft/index.ts";
import { firstStart } from "../../transport/handshake.test-support.ts";
import { removalRejection } from "../../transport/handshake.ts";
import type { PeerLink } from "../../transport/peer-link.ts";
import { noQuorum } from "../failure.ts";
import type { ReadCallback } from "../requests/reads.ts";
import { type AdministeredChange, type AdministeredDone, Administration } from "./administration.ts";
import type { MemberList } from "./member-list.ts";

const three: Configuration = {
  members: [1, 2, 3].map((id) => ({ id, name: `n${id}`, address: `h:${id}`, role: "voter" })),
};
const CLUSTER = 7;
const without = (name: string): Configuration => ({
  members: three.members.filter((member) => member.name !== name),
});

/**
 * The node that receives the request: its id, the committed configuration, and the leader's newest one. The
 * node may be the leader.
 */
interface World {
  /** The format of each member for which the leader has a record, by id. */
  readonly formats: Readonly<Record<number, number>>;
  /** The member that does not respond to the leader. */
  readonly unheard: number | undefined;
  readonly self: number;
  readonly leader: number;
  readonly newest: Configuration;
  readonly committed: Configuration;
}

/** Requests a change from the node that `world` describes, and records the node's outgoing calls. */
function asked(change: AdministeredChange, world: Partial<World> = {}) {
  const { self, leader, newest, committed, unheard, formats } = {
    unheard: undefined,
    formats: { 1: 3, 2: 3, 3: 3 },
    self: 1,
    leader: 1,
    newest: three,
    committed: three,
    ...world,
  };
  const reads: ReadCallback[] = [];
  const changes: unknown[] = [];
  const handleForwarded: ((error: Error | null, response?: AdministerResponse) => void)[] = [];
  const answers: Parameters<AdministeredDone>[0][] = [];
  let appliedIndex = 8;
  /** Whether the target was, or may still be, instructed to campaign. */
  const transfer = { told: true };
  const isPending = newest !== committed;
  const raft = {
    leader,
    term: 4,
    get isLeader() {
      return this.leader === self;
    },
    cannotTakeOver: () => raft.isLeader && !transfer.told,
    configuration: newest,
    configurationIndex: 9,
    followers: () => [2, 3].map((id) => ({ id, standing: "voter", active: true })),
    isSilent: (id: number) => id === unheard,
    changeMembership: (asked: unknown) => {
      if (isPending) return { accepted: false, reason: "pendingChange" };
      changes.push(asked);
      return { accepted: true, index: 10, term: 1 };
    },
    transferLeadership: () => ({ accepted: true }),
  };
  const memberList = {
    applied: { index: 8, configuration: committed },
    find: (id: number) => committed.members.find((member) => member.id === id),
    formatOf: (id: number) => formats[id] ?? 0,
    priorityOf: () => 50,
    isOlderThanVoters: (id: number) => (formats[id] ?? 0) < 3,
  } as unknown as MemberList;
  const link = {
    isConnected: true,
    handshake: { ...firstStart, clusterId: CLUSTER, from: self },
    client: {
      makeUnaryRequest: (...call: unknown[]) =>
        handleForwarded.push(call.at(-1) as (typeof handleForwarded)[number]),
    },
  } as unknown as PeerLink;
  const administration = new Administration({
    files: { isLost: false },
    self,
    raft: raft as unknown as Raft,
    memberList,
    appliedIndex: () => appliedIndex,
    read: (fresh) => reads.push(fresh),
    link: () => link,
    schedule: () => undefined,
    timeoutMs: 1_000,
  });
  administration.change(change, (answer) => answers.push(answer));
  const apply = (configuration: Configuration, index: number) => {
    memberList.find = (id) => configuration.members.find((member) => member.id === id);
    appliedIndex = index;
    administration.applied();
  };
  const lead = (id: number, term: number) => {
    raft.leader = id;
    raft.term = term;
    administration.leaderChanged();
  };
  return { administration, reads, changes, answers, handleForwarded, apply, transfer, lead };
}

const removalOf = (member: string): AdministeredChange => ({
  case: "remove",
  value: { $typeName: "quorate.v1.RemoveMemberRequest", member },
});
const moveOf = (member: string, peerAddress: string): AdministeredChange => ({
  case: "update",
  value: { $typeName: "quorate.v1.UpdateMemberRequest", member, peerAddress },
});
const promotionOf = (member: string): AdministeredChange => ({
  case: "promote",
  value: { $typeName: "quorate.v1.PromoteMemberRequest", member },
});
const transferTo = (member: string): AdministeredChange => ({
  case: "transfer",
  value: { $typeName: "quorate.v1.TransferLeadershipRequest", member },
});
const refusal = (message: RegExp) => ({
  kind: "failure",
  code: "MEMBERSHIP_REFUSED",
  message: expect.stringMatching(message),
});
const unknownLeader = {
  kind: "failure",
  code: "OUTCOME_UNKNOWN",
  message: expect.stringMatching(/`quorate member list` shows the current leader/),
};
const noN3 = without("n3");

/** Waits long enough for a forwarded request to complete. */
const turn = () => new Promise((resolve) => setImmediate(resolve));

describe("a removal", () => {
  it("an uncommitted member removal is not reported as successful", () => {
    const { reads, answers } = asked(removalOf("n3"), { newest: noN3 });
    expect(answers).toEqual([]);
    reads[0]?.();
    expect(answers).toEqual([refusal(/"n3" is not committed yet/)]);
  });

  it("removing an unknown member is rejected only after a linearizable read", () => {
    const { reads, answers, changes } = asked(removalOf("n3"), { newest: noN3, committed: noN3 });
    expect(answers).toEqual([]);
    reads[0]?.();
    expect(answers).toEqual([refusal(/there is no member "n3"/)]);
    expect(changes).toEqual([]);
  });

  it("removing a member whose addition is uncommitted reports the pending change, not an unknown member", () => {
    const { reads, answers, changes } = asked(removalOf("n3"), { committed: noN3 });
    expect(answers).toEqual([refusal(/the previous membership change is not committed yet/)]);
    expect(reads).toEqual([]);
    expect(changes).toEqual([]);
  });

  it("without a quorum, removing a member unknown to the leader reports only the missing quorum", () => {
    const { reads, answers, changes } = asked(removalOf("n3"), { newest: noN3, committed: noN3 });
    reads[0]?.(noQuorum);
    expect(answers).toEqual([noQuorum]);
    expect(changes).toEqual([]);
  });

  it("the leader decides a member removal", () => {
    const { reads, answers, changes } = asked(removalOf("n3"));
    expect(changes).toEqual([{ kind: "remove", id: 3 }]);
    expect([...reads, ...answers]).toEqual([]);
  });

  it("the result of a forwarded removal is also based on the locally committed configuration", async () => {
    for (const [committed, message] of [
      [three, /"n3" is not committed yet/],
      [noN3, /there is no member "n3"/],
    ] as const) {
      const leader = asked(transferTo(""), { newest: noN3 });
      const { reads, answers, handleForwarded } = asked(removalOf("n3"), { self: 2, committed });
      leader.administration.handleForwarded(removalOf("n3"), (response) =>
        handleForwarded[0]?.(null, response),
      );
      await turn();
      expect(answers).toEqual([]);
      reads[0]?.();
      expect(answers).toEqual([refusal(message)]);
    }
  });

  it("a request to remove the local node succeeds exactly once as soon as the node is removed", async () => {
    const atLeader = asked(removalOf("n2"), { self: 2 });
    atLeader.administration.removed();
    expect(atLeader.answers).toEqual([{ kind: "done", memberId: 2 }]);
    atLeader.handleForwarded[0]?.(new Error("the link broke"));
    await turn();
    expect(atLeader.answers).toHaveLength(1);

    const refused = asked(removalOf("n2"), { self: 2 });
    const refusal = removalRejection(CLUSTER, 2);
    refused.handleForwarded[0]?.(Object.assign(new Error(refusal.details), refusal));
    await turn();
    expect(refused.answers).toEqual([{ kind: "done", memberId: 2 }]);

    const reading = asked(removalOf("0000000000000001"), { newest: without("n1") });
    reading.administration.removed();
    expect(reading.answers).toEqual([{ kind: "done", memberId: 1 }]);
    reading.reads[0]?.(noQuorum);
    expect(reading.answers).toHaveLength(1);

    const other = asked(removalOf("n3"), { self: 2 });
    other.administration.removed();
    expect(other.answers).toEqual([]);
  });
});

it("a stopping node responds to every pending membership change exactly once", async () => {
  const deciding = asked(removalOf("n3"), { self: 2 });
  deciding.administration.stop();
  expect(deciding.answers).toMatchObject([{ kind: "failure", code: "OUTCOME_UNKNOWN" }]);
  const leader = asked(transferTo(""));
  leader.administration.handleForwarded(removalOf("n3"), (response) =>
    deciding.handleForwarded[0]?.(null, response),
  );
  await turn();
  deciding.administration.applied();
  expect(deciding.answers).toHaveLength(1);
  const applying = asked(removalOf("n3"));
  applying.administration.stop();
  expect(applying.answers).toMatchObject([{ kind: "failure", code: "OUTCOME_UNKNOWN" }]);
});

describe("a change of an address", () => {
  const movedTo = (address: string): Configuration => ({
    members: three.members.map((member) =>
      member.name === "n3" ? { ...member, address, readdressed: true } : member,
    ),
  });

  it("an address change succeeds once it is applied", () => {
    const { answers, changes, apply } = asked(moveOf("n3", "new:3"));
    expect(changes).toEqual([{ kind: "readdress", id: 3, address: "new:3" }]);
    expect(answers).toEqual([]);
    apply(movedTo("new:3"), 10);
    expect(answers).toEqual([{ kind: "done", memberId: 3 }]);
  });

  it("an address change does not succeed if its entry was replaced or a later change superseded it", () => {
    for (const instead of [three, movedTo("other:3"), noN3]) {
      const { answers, apply } = asked(moveOf("n3", "new:3"));
      apply(instead, 10);
      expect(answers).toMatchObject([{ kind: "failure", code: "OUTCOME_UNKNOWN" }]);
    }
  });

  it("an address change that the leader's version does not support fails definitely", async () => {
    const { answers, handleForwarded } = asked(moveOf("n3", "new:3"), { self: 2 });
    handleForwarded[0]?.(Object.assign(new Error("a change of an unknown kind"), { code: 3 }));
    await turn();
    expect(answers).toEqual([refusal(/the leader runs a version that does not support this change/)]);
  });
});

describe("leadership transfer", () => {
  it("a leadership transfer to a member with an uncommitted removal reports the pending change", () => {
    const { reads, answers } = asked(transferTo("n3"), { newest: noN3 });
    reads[0]?.();
    expect(answers).toEqual([refusal(/"n3" is not committed yet/)]);
  });

  it("a leadership transfer to a member outside the committed configuration reports an unknown member", () => {
    const { reads, answers } = asked(transferTo("n3"), { newest: noN3, committed: noN3 });
    reads[0]?.();
    expect(answers).toEqual([refusal(/there is no member "n3"/)]);
  });

  it("a leadership transfer succeeds once the target is leader", () => {
    const { answers, lead } = asked(transferTo("n2"));
    expect(answers).toEqual([]);
    lead(2, 5);
    expect(answers).toEqual([{ kind: "done", memberId: 2 }]);
  });

  it("a leadership transfer has an unknown outcome if the target was instructed to campaign and does not respond", () => {
    const { answers, administration, lead } = asked(transferTo("n2"));
    administration.tick(performance.now());
    expect(answers).toEqual([]);
    administration.tick(performance.now() + 2_000);
    expect(answers).toEqual([unknownLeader]);
    lead(2, 5);
    expect(answers).toHaveLength(1);
  });

  it("a leadership transfer fails definitely if the target was never instructed to campaign and the term is unchanged", () => {
    const { answers, administration, transfer } = asked(transferTo("n2"));
    transfer.told = false;
    administration.tick(performance.now());
    expect(answers).toEqual([refusal(/leadership was not transferred/)]);

    const deposed = asked(transferTo("n2"));
    deposed.transfer.told = false;
    deposed.lead(3, 5);
    deposed.administration.tick(performance.now() + 2_000);
    expect(deposed.answers).toEqual([unknownLeader]);

    // The leader's transfer state in a new term proves nothing about the previous term.
    const again = asked(transferTo("n2"));
    again.transfer.told = false;
    again.lead(1, 6);
    again.administration.tick(performance.now() + 2_000);
    expect(again.answers).toEqual([unknownLeader]);
  });

  it("a forwarded leadership transfer that times out has an unknown outcome, even if the forwarding node is now leader", async () => {
    const leader = asked(transferTo(""));
    const { answers, administration, handleForwarded, transfer, lead } = asked(transferTo("n2"), { self: 3 });
    leader.administration.handleForwarded(transferTo("n2"), (response) =>
      handleForwarded[0]?.(null, response),
    );
    await turn();
    lead(3, 5);
    transfer.told = false;
    administration.tick(performance.now() + 2_000);
    expect(answers).toEqual([unknownLeader]);
  });

  it("a lagging node does not mistake the target's earlier term for a completed leadership transfer", async () => {
    const leader = asked(transferTo(""));
    leader.lead(1, 6);
    const { answers, handleForwarded, lead } = asked(transferTo("n2"), { self: 3 });
    leader.administration.handleForwarded(transferTo("n2"), (response) =>
      handleForwarded[0]?.(null, response),
    );
    await turn();
    lead(2, 5);
    expect(answers).toEqual([]);
    lead(2, 7);
    expect(answers).toEqual([{ kind: "done", memberId: 2 }]);
  });

  it("a transfer to the current leader succeeds once it has confirmed its leadership", () => {
    const { reads, answers, lead } = asked(transferTo("n1"));
    expect(answers).toEqual([]);
    reads[0]?.();
    expect(answers).toEqual([{ kind: "done", memberId: 1 }]);

    const cutOff = asked(transferTo("n1"));
    cutOff.reads[0]?.(noQuorum);
    expect(cutOff.answers).toEqual([noQuorum]);

    const deposed = asked(transferTo("n1"));
    deposed.lead(2, 5);
    deposed.reads[0]?.();
    expect(deposed.answers).toEqual([noQuorum]);
    lead(2, 5);
    expect(answers).toHaveLength(1);
  });

  it("a forwarded transfer to the current leader is confirmed by the leader", async () => {
    const leader = asked(transferTo(""));
    const { answers, handleForwarded } = asked(transferTo("n1"), { self: 2 });
    leader.administration.handleForwarded(transferTo("n1"), (response) =>
      handleForwarded[0]?.(null, response),
    );
    await turn();
    expect(answers).toEqual([]);
    leader.reads[0]?.();
    await turn();
    expect(answers).toEqual([{ kind: "done", memberId: 1 }]);
  });
});

describe("a promotion", () => {
  const [n1, n2, n3] = three.members;
  const members = [n1, n2, n3].flatMap((member, at) =>
    member === undefined ? [] : { ...member, role: at === 2 ? ("learner" as const) : ("voter" as const) },
  );
  const committed: Configuration = { members };

  it("promotes a learner that supports the voters' format", () => {
    const { changes } = asked(promotionOf("n3"), { newest: committed, committed });
    expect(changes).toEqual([{ kind: "promote", id: 3 }]);
  });

  it("rejects promoting a learner whose version is older than every voter's", () => {
    const formats = { 1: 3, 2: 3, 3: 2 };
    const { answers, changes } = asked(promotionOf("n3"), { newest: committed, committed, formats });
    expect(answers).toEqual([refusal(/"n3" runs an older version than every voter: upgrade it first/)]);
    expect(changes).toEqual([]);
  });

  it("defers promoting a learner that has not reported its format", () => {
    const formats = { 1: 3, 2: 3 };
    const { answers, changes } = asked(promotionOf("n3"), { newest: committed, committed, formats });
    expect(answers).toEqual([refusal(/"n3" has not caught up/)]);
    expect(changes).toEqual([]);
  });
});
