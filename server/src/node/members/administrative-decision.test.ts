import { describe, expect, it } from "vitest";
import type { FollowerStatus, Member, MembershipChange } from "../../raft/index.ts";
import type { AdministeredChange } from "../../transport/administration.ts";
import { type DecidingRaft, decide } from "./administrative-decision.ts";
import { successorOf } from "./leadership/successor.ts";

const SELF = 1;

function member(id: number, role: Member["role"] = "voter"): Member {
  return { id, name: `n${id}`, address: `h:${id}`, role };
}

/** A fake leader that is in contact with the members in `up`, and records the requested changes. */
class Leader implements DecidingRaft {
  isLeader = true;
  readonly configurationIndex = 5;
  readonly configuration: { readonly members: readonly Member[] };
  readonly changes: MembershipChange[] = [];
  readonly transfers: number[] = [];
  behind: readonly number[] = [];
  readonly #up: readonly number[];

  constructor(members: readonly Member[], up: readonly number[]) {
    this.configuration = { members };
    this.#up = up;
  }

  changeMembership(change: MembershipChange) {
    this.changes.push(change);
    return { accepted: true, index: 8, term: 2 } as const;
  }

  transferLeadership(to: number) {
    this.transfers.push(to);
    return { accepted: true } as const;
  }

  isSilent(id: number): boolean {
    return id !== SELF && !this.#up.includes(id);
  }

  followers(): FollowerStatus[] {
    return this.configuration.members
      .filter(({ id }) => id !== SELF)
      .map(({ id, role }) => ({
        id,
        standing: role,
        state: "replicate",
        matchIndex: id,
        active: this.#up.includes(id),
        caughtUp: this.#up.includes(id) && !this.behind.includes(id),
      }));
  }
}

const three = [member(1), member(2), member(3)];

const alike = () => 50;
const decided = (raft: Leader, change: AdministeredChange) => decide(raft, SELF, change, alike);

const add = (raft: Leader, name: string, peerAddress: string) =>
  decided(raft, {
    case: "add",
    value: { $typeName: "quorate.v1.AddMemberRequest", name, peerAddress },
  });
const remove = (raft: Leader, named: string) =>
  decided(raft, {
    case: "remove",
    value: { $typeName: "quorate.v1.RemoveMemberRequest", member: named },
  });
const update = (raft: Leader, named: string, peerAddress: string) =>
  decided(raft, {
    case: "update",
    value: { $typeName: "quorate.v1.UpdateMemberRequest", member: named, peerAddress },
  });
const promote = (raft: Leader, named: string) =>
  decided(raft, {
    case: "promote",
    value: { $typeName: "quorate.v1.PromoteMemberRequest", member: named },
  });
const transfer = (raft: Leader, named: string) =>
  decided(raft, {
    case: "transfer",
    value: { $typeName: "quorate.v1.TransferLeadershipRequest", member: named },
  });
const refused = (message: RegExp) => ({
  kind: "failure",
  code: "MEMBERSHIP_REFUSED",
  message: expect.stringMatching(message),
});

describe("adding", () => {
  it("each added member gets a new, unused id", () => {
    const raft = new Leader(three, [2, 3]);
    add(raft, "n4", "h:4");
    add(raft, "n4", "h:4");
    const ids = raft.changes.map(({ id }) => id);
    expect(new Set([...ids, 0, 1, 2, 3]).size).toBe(6);
    expect(ids.every(Number.isSafeInteger)).toBe(true);
  });

  it("adding a member is idempotent, and rejects a duplicate name or address", () => {
    const raft = new Leader([...three, member(4, "learner")], [2, 3]);
    expect(add(raft, "n4", "h:4")).toEqual({ kind: "decided", memberId: 4, index: 5 });
    expect(add(raft, "n3", "h:9")).toEqual(refused(/a member "n3" already exists at h:3/));
    // Adding an existing voter is not a retry: the operator has lost that node, and must remove it first.
    expect(add(raft, "n3", "h:3")).toEqual(refused(/a member "n3" already exists.*quorate member remove n3/));
    expect(add(raft, "n9", "h:3")).toEqual(refused(/"n3" already has the peer address h:3/));
    expect(raft.changes).toEqual([]);
  });

  it("rejects adding a member beyond the member limit", () => {
    const many = Array.from({ length: 16 }, (_, i) => member(i + 1, i === 0 ? "voter" : "learner"));
    expect(add(new Leader(many, []), "n99", "h:99")).toEqual(refused(/limited to 16 members/));
  });
});

describe("removing", () => {
  it("removes a member by name or id", () => {
    const raft = new Leader(three, [2, 3]);
    expect(remove(raft, "n3")).toEqual({ kind: "decided", memberId: 3, index: 8 });
    expect(remove(raft, "0000000000000002")).toEqual({ kind: "decided", memberId: 2, index: 8 });
    expect(remove(raft, "n9")).toEqual({ kind: "missing", named: "n9" });
    expect(promote(raft, "n9")).toEqual({ kind: "missing", named: "n9" });
  });

  it("a member id takes precedence over an identical member name", () => {
    const raft = new Leader([...three, { ...member(4, "learner"), name: "0000000000000002" }], [2, 3]);
    expect(remove(raft, "0000000000000002")).toMatchObject({ memberId: 2 });
    expect(remove(raft, "0000000000000009")).toMatchObject({ kind: "missing" });
  });

  it("removes dead members, but rejects a removal that would leave no live majority", () => {
    const raft = new Leader(three, [2]);
    expect(remove(raft, "n2")).toEqual(refused(/without "n2", only 1 of 2 voters would be up/));
    expect(remove(raft, "n1")).toEqual(refused(/only 1 of 2/));
    expect(raft.changes).toEqual([]);
    expect(remove(raft, "n3")).toMatchObject({ kind: "decided" });
  });

  it("learners do not count towards the majority after a removal", () => {
    const raft = new Leader([...three, member(4, "learner")], [2, 4]);
    expect(remove(raft, "n2")).toEqual(refused(/only 1 of 2/));
    expect(remove(raft, "n4")).toMatchObject({ kind: "decided" });
  });
});

describe("promoting", () => {
  it("promotion is idempotent, and is rejected if it would leave no live majority", () => {
    const two = [member(1), member(2), member(3, "learner")];
    expect(promote(new Leader(two, [2, 3]), "n3")).toMatchObject({ kind: "decided", index: 8 });
    expect(promote(new Leader(two, [2, 3]), "n2")).toMatchObject({ kind: "decided", index: 5 });
    const four = [...three, member(4, "learner")];
    expect(promote(new Leader(four, [2, 4]), "n4")).toMatchObject({ kind: "decided" });
    expect(promote(new Leader(four, [4]), "n4")).toEqual(refused(/after promoting "n4", only 2 of 4 voters/));
  });
});

describe("changing an address", () => {
  it("changes the address of any member, including the leader", () => {
    const raft = new Leader(three, [2, 3]);
    expect(update(raft, "n2", "new:2")).toEqual({ kind: "decided", memberId: 2, index: 8 });
    expect(update(raft, "0000000000000001", "new:1")).toEqual({ kind: "decided", memberId: 1, index: 8 });
    expect(raft.changes).toEqual([
      { kind: "readdress", id: 2, address: "new:2" },
      { kind: "readdress", id: 1, address: "new:1" },
    ]);
    expect(update(raft, "n9", "new:9")).toEqual({ kind: "missing", named: "n9" });
  });

  it("an address change is idempotent, and rejects another member's address", () => {
    const moved: Member = { ...member(3), address: "new:3", readdressed: true };
    const raft = new Leader([member(1), member(2), moved], [2, 3]);
    expect(update(raft, "n3", "new:3")).toEqual({ kind: "decided", memberId: 3, index: 5 });
    expect(update(raft, "n3", "h:2")).toEqual(refused(/member "n2" already has the peer address h:2/));
    expect(raft.changes).toEqual([]);
  });

  it("an update to a member's unchanged initial address is still written to the log", () => {
    const raft = new Leader(three, [2, 3]);
    expect(update(raft, "n3", "h:3")).toMatchObject({ kind: "decided", index: 8 });
    expect(raft.changes).toEqual([{ kind: "readdress", id: 3, address: "h:3" }]);
  });

  it("rejects changing the address of a voter that the majority depends on", () => {
    const raft = new Leader(three, [2]);
    expect(update(raft, "n2", "new:2")).toEqual(
      refused(/while "n2" moves, only 1 of 3 voters would be up, and 2 are needed: restart the voters/),
    );
    expect(update(raft, "n1", "new:1")).toEqual(refused(/only 1 of 3/));
    expect(raft.changes).toEqual([]);
    expect(update(raft, "n3", "new:3")).toMatchObject({ kind: "decided" });
  });

  it("an address change skips the majority check for learners and in clusters too small to pass it", () => {
    const learning = new Leader([...three, member(4, "learner")], [4]);
    expect(update(learning, "n4", "new:4")).toMatchObject({ kind: "decided" });
    const two = new Leader([member(1), member(2)], [2]);
    expect(update(two, "n1", "new:1")).toMatchObject({ kind: "decided" });
    expect(update(two, "n2", "new:2")).toMatchObject({ kind: "decided" });
    expect(update(new Leader([member(1)], []), "n1", "new:1")).toMatchObject({ kind: "decided" });
  });
});

describe("transferring leadership", () => {
  it("transfers leadership to the responsive voter with the longest log", () => {
    const raft = new Leader([...three, member(4, "learner")], [2, 4]);
    expect(successorOf(raft, alike)).toBe(2);
    expect(transfer(raft, "")).toMatchObject({ kind: "decided", memberId: 2 });
    expect(raft.transfers).toEqual([2]);
    expect(successorOf(new Leader(three, []), alike)).toBeUndefined();
    expect(transfer(new Leader(three, []), "")).toEqual(refused(/no other voter/));
  });

  it("transfers leadership to a voter with a higher priority if it has caught up", () => {
    const raft = new Leader([...three, member(4)], [2, 3, 4]);
    const priorities = (id: number) => (id === 4 ? 10 : 100 - id);
    expect(successorOf(raft, priorities)).toBe(2);
    raft.behind = [2];
    expect(successorOf(raft, priorities)).toBe(3);
    raft.behind = [2, 3, 4];
    expect(successorOf(raft, priorities)).toBe(2);
  });

  it("does not report an unknown member based on an uncommitted configuration", () => {
    expect(transfer(new Leader(three, [2, 3]), "n9")).toEqual({ kind: "missing", named: "n9" });
  });

  it("a leadership transfer to the current leader is a no-op", () => {
    const raft = new Leader(three, [2, 3]);
    expect(transfer(raft, "n1")).toMatchObject({ kind: "decided", memberId: 1 });
    expect(raft.transfers).toEqual([]);
  });
});

it("a follower decides no membership change", () => {
  const raft = new Leader(three, [2, 3]);
  raft.isLeader = false;
  expect(remove(raft, "n3")).toMatchObject({ kind: "failure", code: "NO_QUORUM" });
  expect(raft.changes).toEqual([]);
});

it("transfers leadership only to a responsive voter", () => {
  const raft = new Leader([...three, member(4, "learner")], [2]);
  expect(transfer(raft, "n3")).toEqual(refused(/"n3" is not responding/));
  expect(raft.transfers).toEqual([]);
  expect(transfer(raft, "n2")).toMatchObject({ kind: "decided", memberId: 2 });
  // Raft itself rejects a transfer to a learner, responsive or not.
  transfer(raft, "n4");
  expect(raft.transfers).toEqual([2, 4]);
});

it("replaces only an unresponsive member, under a new ID, and only while the other members form a majority", () => {
  const replace = (raft: Leader, named: string) =>
    decided(raft, {
      case: "replace",
      value: { $typeName: "quorate.v1.ReplaceMemberRequest", member: named },
    });
  const raft = new Leader(three, [2]);
  for (const live of ["n1", "n2"]) expect(replace(raft, live)).toEqual(refused(/is running/));
  expect(replace(new Leader(three, []), "n3")).toEqual(refused(/only 1 of 2 voters/));
  expect(replace(raft, "n3")).not.toMatchObject({ memberId: 3 });
  expect(raft.changes).toEqual([{ kind: "replace", id: 3, newId: expect.any(Number) }]);
});
