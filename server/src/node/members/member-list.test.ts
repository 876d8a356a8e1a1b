import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { encodeConfiguration, type Member } from "../../raft/index.js";
import { type SetMember, StateMachine } from "../../state-machine/index.js";
import type { Identity } from "../../storage/identity/identity-file.js";
import { KnownPeers } from "../../storage/identity/known-peers.js";
import { MemberList } from "./member-list.js";

let dir = "";
let notes: KnownPeers;
let machine: StateMachine;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "quorate-memberList-"));
  notes = new KnownPeers(join(dir, "peers.json"));
  machine = new StateMachine({ change: () => undefined });
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

const founder = (id: number) => ({ id, name: `n${id}`, address: `h:${id}` });
const identity: Identity = {
  clusterId: 9,
  memberId: 1,
  name: "n1",
  incarnation: "aa",
  standing: "formed",
  starts: 1,
  nonces: ["aa"],
  founders: [founder(1), founder(2)],
};
const voter = (id: number): Member => ({ ...founder(id), role: "voter" });

function memberList(of: Identity = identity, book: readonly (readonly [string, string])[] = []): MemberList {
  return new MemberList({
    identity: of,
    state: {
      get machine() {
        return machine;
      },
    },
    addressBook: new Map(book),
    knownPeers: notes,
  });
}

function configure(...members: Member[]): void {
  machine.apply(machine.appliedIndex + 1, 1, [], encodeConfiguration({ members }));
}

function introduce(
  memberId: number,
  incarnation: string,
  format = 1,
  placement?: SetMember["placement"],
  clusterLevel?: number,
): void {
  const body = {
    kind: "member" as const,
    memberId,
    name: `n${memberId}`,
    incarnation,
    peerAddress: `h:${memberId}`,
    clientEndpoint: `c:${memberId}`,
    format,
    placement,
    clusterLevel,
  };
  const command = { sessionId: 0, sequence: 0, lowestPending: 0, fence: undefined, body };
  machine.apply(machine.appliedIndex + 1, 1, [command]);
}

it("begins with the first members, and follows what was applied", () => {
  const known = memberList();
  expect(known.applied).toMatchObject({ index: 0, configuration: { members: [voter(1), voter(2)] } });
  expect(memberList({ ...identity, founders: [] }).applied.configuration.members).toEqual([]);
  configure(voter(1), voter(2), { ...voter(3), role: "learner" });
  expect(known.applied.index).toBe(1);
  expect(known.members().map(({ name, role }) => [name, role])).toEqual([
    ["n1", "voter"],
    ["n2", "voter"],
    ["n3", "learner"],
  ]);
});

it("knows who was removed from who is not a member yet", () => {
  const known = memberList();
  expect(known.isRemoved(2)).toBe(false);
  configure(voter(1), voter(2));
  introduce(2, "bb");
  configure(voter(1));
  expect([known.isRemoved(1), known.isRemoved(2), known.isRemoved(3)]).toEqual([false, true, false]);
});

it("knows that a first member was removed which never told anything of itself", () => {
  const known = memberList();
  expect(known.isRemoved(2)).toBe(false);
  configure(voter(1));
  expect([known.isRemoved(1), known.isRemoved(2), known.isRemoved(3)]).toEqual([false, true, false]);
});

it("knows a member by its own notes as well as by the log, and takes neither for the other", () => {
  const known = memberList();
  known.acquaint(2, "bb");
  expect(known.otherIncarnationOf(2, "bb")).toBeUndefined();
  expect(known.otherIncarnationOf(2, "cc")).toBe("bb");
  // Let in by somebody who did not know better.
  introduce(2, "cc");
  expect(known.otherIncarnationOf(2, "cc")).toBe("bb");
  expect(known.otherIncarnationOf(2, "bb")).toBe("cc");
  expect(known.acquaint(2, "cc")).toBe("bb");
});

it("heeds the newest life of a member for ever", () => {
  const [first, twin, next] = [
    { number: 4, nonce: "aa", before: [] },
    { number: 4, nonce: "bb", before: [] },
    { number: 5, nonce: "cc", before: [] },
  ];
  expect(memberList().meet(2, first)).toBeUndefined();
  expect(memberList().meet(2, first)).toBeUndefined();
  expect(memberList().meet(2, twin)).toEqual(first);
  expect(memberList().meet(2, next)).toBeUndefined();
  expect(memberList().meet(2, first)).toEqual(next);
  notes = new KnownPeers(join(dir, "peers.json"));
  expect(memberList().meet(2, { number: 5, nonce: "dd", before: [] })).toEqual(next);
});

/** Callers of whom nobody else ever heard, each in a life of its own. */
function crowd(known: MemberList, from: number, count: number): void {
  for (let id = from; id < from + count; id++) known.meet(id, { number: 1, nonce: "ff", before: [] });
}

it("heeds one life of a caller that may be a member by an entry that this node lacks, also once it has started again", () => {
  expect(memberList().meet(7, { number: 4, nonce: "aa", before: [] })).toBeUndefined();
  notes = new KnownPeers(join(dir, "peers.json"));
  expect(memberList().meet(7, { number: 4, nonce: "bb", before: [] })).toMatchObject({
    number: 4,
    nonce: "aa",
  });
});

it("remembers callers a while when it has noted as many as it may, and notes them when they are members", () => {
  const known = memberList();
  crowd(known, 1_000, 64);
  const life = { number: 4, nonce: "aa", before: [] };
  expect(known.meet(7, life)).toBeUndefined();
  expect(known.meet(7, { number: 4, nonce: "bb", before: [] })).toEqual(life);
  expect(notes.lifeOf(7)).toBeUndefined();
  configure(voter(1), voter(2), voter(7));
  // Its connection may last until this node starts again, and it does not call anew before.
  known.noteNewMembers();
  expect(notes.lifeOf(7)).toBe("4-aa");
  expect(known.meet(7, life)).toBeUndefined();
  // Anybody may call: of so many strangers, the least recent are forgotten.
  crowd(known, 100, 100);
  expect(known.meet(100, { number: 1, nonce: "cc", before: [] })).toBeUndefined();
  expect(known.meet(199, { number: 1, nonce: "cc", before: [] })).toMatchObject({ nonce: "ff" });
});

it("notes who calls while it joins, when it cannot know who the members are, within a bound", () => {
  const joining = memberList({ ...identity, memberId: 9, founders: [] });
  expect(joining.meet(2, { number: 4, nonce: "aa", before: [] })).toBeUndefined();
  notes = new KnownPeers(join(dir, "peers.json"));
  const again = memberList({ ...identity, memberId: 9, founders: [] });
  expect(again.meet(2, { number: 4, nonce: "bb", before: [] })).toMatchObject({ number: 4, nonce: "aa" });
  for (let id = 100; id < 200; id++) again.meet(id, { number: 1, nonce: "cc", before: [] });
  expect(notes.lifeCount).toBe(64);
});

it("heeds one life of a member that was noted, though its log does not say yet who the members are", () => {
  configure(voter(1), voter(2), voter(7));
  expect(memberList().meet(7, { number: 4, nonce: "aa", before: [] })).toBeUndefined();
  crowd(memberList(), 1_000, 64);
  // It starts again, and has applied nothing so far.
  machine = new StateMachine({ change: () => undefined });
  notes = new KnownPeers(join(dir, "peers.json"));
  const next = { number: 5, nonce: "bb", before: ["aa"] };
  const known = memberList();
  expect(known.meet(7, next)).toBeUndefined();
  expect(known.meet(7, { number: 5, nonce: "cc", before: ["aa"] })).toMatchObject({ number: 5, nonce: "bb" });
  expect(notes.lifeOf(7)).toBe("5-bb");
});

it("forgets the lives of members that were removed", () => {
  const known = memberList();
  known.meet(2, { number: 1, nonce: "aa", before: [] });
  configure(voter(1), voter(3));
  known.meet(3, { number: 1, nonce: "bb", before: [] });
  expect([notes.lifeOf(2), notes.lifeOf(3)]).toEqual([undefined, "1-bb"]);
});

it("knows a member's data directory from the log, or from when the cluster formed", () => {
  const known = memberList();
  expect(known.acquaint(2, "bb")).toBe("bb");
  expect(known.acquaint(2, "cc")).toBe("bb");
  introduce(3, "dd");
  expect(known.acquaint(3, "ee")).toBe("dd");
  expect(known.incarnationOf(4)).toBeUndefined();
});

it("dials first members where it was told to, and others where the configuration says", () => {
  const book = [
    ["n2", "proxy:2"],
    ["n3", "proxy:3"],
  ] as const;
  const addresses = (known: MemberList): string[] =>
    known.peersOf({ members: [voter(1), voter(2), voter(3)] }).map(({ address }) => address);
  // Its third member is a later one under the name of a first one that was removed.
  expect(addresses(memberList(identity, book))).toEqual(["proxy:2", "h:3"]);
  expect(addresses(memberList({ ...identity, founders: [] }, book))).toEqual(["proxy:2", "proxy:3"]);
});

it("dials a member that was moved where the log says, whatever it was told of it at its start", () => {
  const book = [
    ["n1", "old:1"],
    ["n2", "old:2"],
  ] as const;
  // Where the first leader had another list, so that the log's address differs from the node's own before any
  // change.
  const founded = [voter(1), { ...voter(2), address: "leaders:2" }];
  const moved = founded.map(
    (member) => ({ ...member, address: `new:${member.id}`, readdressed: true }) as const,
  );
  for (const founders of [identity.founders, []]) {
    const known = memberList({ ...identity, founders }, book);
    expect(known.peersOf({ members: founded }).map(({ address }) => address)).toEqual(["old:2"]);
    expect(known.peersOf({ members: moved }).map(({ address }) => address)).toEqual(["new:2"]);
    expect([known.ownAddress({ members: moved }), known.isReaddressed({ members: moved })]).toEqual([
      "new:1",
      true,
    ]);
    expect([known.ownAddress({ members: founded }), known.isReaddressed({ members: founded })]).toEqual([
      "old:1",
      false,
    ]);
  }
});

it("looks for a member also where it was: before the change is committed, and when it is, since it may not have moved yet", () => {
  const known = memberList();
  const moved = [
    voter(1),
    { ...voter(2), address: "new:2", readdressed: true, movedFrom: ["older:2"] },
  ] as const;
  expect(known.peersOf({ members: moved })).toEqual([
    { id: 2, name: "n2", address: "new:2", before: ["h:2", "older:2"] },
  ]);
  configure(...moved);
  expect(known.peersOf({ members: moved })).toEqual([
    { id: 2, name: "n2", address: "new:2", before: ["older:2"] },
  ]);
});

it("knows a member that joined and lacks a format", () => {
  const known = memberList();
  introduce(1, "aa", 2);
  expect(known.lacking(2)).toBeUndefined();
  introduce(2, "bb");
  expect(known.lacking(1)).toBeUndefined();
  expect(known.lacking(2)?.name).toBe("n2");
});

it("waits for a first member that takes part to tell, itself among them, but not for one that cannot", () => {
  const known = memberList();
  expect(known.lacking(1)?.name).toBe("n1");
  introduce(1, "aa", 1);
  // Whoever takes part has made itself known to all the others before.
  expect(known.lacking(1)).toBeUndefined();
  known.acquaint(2, "bb");
  expect(known.lacking(1)?.name).toBe("n2");
  expect(known.lacking(1, 2)).toBeUndefined();
  introduce(2, "bb", 1);
  expect(known.lacking(1)).toBeUndefined();
});

it("waits for every first member where it is none itself: nobody made himself known to it", () => {
  const known = memberList({ ...identity, memberId: 3, founders: [] });
  // Nobody waits for a learner that never came.
  configure(voter(1), voter(2), voter(3), { ...voter(4), role: "learner" });
  introduce(1, "aa", 1);
  introduce(3, "cc", 1);
  expect(known.lacking(1)?.name).toBe("n2");
  expect(known.lacking(1, 2)).toBeUndefined();
  introduce(2, "bb", 1);
  expect(known.lacking(1)).toBeUndefined();
});

it("does not know what a voter understands that joined and has not told", () => {
  const known = memberList();
  introduce(1, "aa", 1);
  configure(voter(1), voter(2), { ...voter(3), role: "learner" });
  // What a node is given that joins; it may run any version.
  introduce(3, "cc", 0);
  expect(known.lacking(1)).toBeUndefined();
  configure(voter(1), voter(2), voter(3));
  expect(known.lacking(1)?.name).toBe("n3");
  introduce(3, "cc", 1);
  expect(known.lacking(1)).toBeUndefined();
});

it("takes back no format that the state is in for a learner that came too late for it", () => {
  const known = memberList();
  const placement = { zone: "", leaderPriority: 50, seeksVote: false };
  configure(voter(1), voter(2), { ...voter(3), role: "learner" });
  introduce(1, "aa", 10);
  introduce(2, "bb", 10);
  introduce(3, "cc", 5);
  // Nothing shows yet that the others ever spoke to each other in a newer format.
  expect([known.understands(10), known.lacking(10)?.name]).toEqual([false, "n3"]);
  introduce(1, "aa", 10, placement);
  expect([known.understands(10), known.lacking(10)?.name]).toEqual([true, undefined]);
  // It knows the state's format, so the others speak as it understands.
  introduce(3, "cc", 9);
  expect([known.understands(10), known.lacking(10)?.name]).toEqual([false, "n3"]);
});

it("does not wait for a learner that has not come yet, when all others understand a format", () => {
  const known = memberList();
  configure(voter(1), voter(2), { ...voter(3), role: "learner" });
  introduce(1, "aa", 5);
  expect(known.understands(5)).toBe(false);
  introduce(2, "bb", 5);
  expect(known.understands(5)).toBe(true);
  introduce(3, "cc", 4);
  expect(known.understands(5)).toBe(false);
});

it("knows a learner of an older version than every voter", () => {
  const known = memberList();
  configure(voter(1), voter(2), { ...voter(3), role: "learner" });
  // Before anybody said anything, nothing is in the log that an older version would not understand.
  expect(known.isOlderThanVoters(3)).toBe(false);
  introduce(1, "aa", 3);
  // Of a voter that has told nothing yet nothing follows.
  expect(known.isOlderThanVoters(3)).toBe(true);
  introduce(2, "bb", 2);
  expect(known.isOlderThanVoters(3)).toBe(true);
  introduce(3, "cc", 1);
  expect(known.isOlderThanVoters(3)).toBe(true);
  introduce(3, "cc", 2);
  expect(known.isOlderThanVoters(3)).toBe(false);
});

it("keeps a recorded feature level, whatever members announce and whichever are removed", () => {
  const known = memberList();
  configure(voter(1), voter(2), { ...voter(3), role: "learner" });
  introduce(2, "bb", 14);
  // The learner's record overtakes that of the level.
  introduce(3, "cc", 13);
  introduce(1, "aa", 14, undefined, 14);
  introduce(1, "aa", 14);
  introduce(2, "bb", 12);
  configure(voter(2), { ...voter(3), role: "learner" });
  expect([known.level, known.formatOf(2), machine.member(1)?.clusterLevel]).toEqual([14, 14, 14]);
  expect([known.understands(14), known.understands(15)]).toEqual([true, false]);
});
