import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { OLDEST_LEVEL } from "#common/feature-levels";
import { encodeConfiguration, type Member } from "../../raft/index.ts";
import { type SetMember, StateMachine } from "../../state-machine/index.ts";
import type { Identity } from "../../storage/identity/identity-file.ts";
import { KnownPeers } from "../../storage/identity/known-peers.ts";
import { MemberList } from "./member-list.ts";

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

function memberList(
  of: Identity = identity,
  book: readonly (readonly [string, string])[] = [],
  ownFormat = 16,
): MemberList {
  return new MemberList({
    identity: of,
    state: {
      get machine() {
        return machine;
      },
    },
    addressBook: new Map(book),
    knownPeers: notes,
    ownFormat,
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

it("the member list starts with the initial members, and follows applied configurations", () => {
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

it("names the members below a level, and judges this node by the format that it runs", () => {
  configure(voter(1), voter(2), voter(3), { ...voter(4), role: "learner" });
  introduce(1, "aa", 15);
  introduce(2, "bb", 16);
  introduce(3, "cc", 15);
  expect(memberList(identity, [], 16).namesBelow(16)).toEqual(["n3"]);
  expect(memberList(identity, [], 15).namesBelow(16)).toEqual(["n1", "n3"]);
});

it("distinguishes a removed member from one that has not been added yet", () => {
  const known = memberList();
  expect(known.isRemoved(2)).toBe(false);
  configure(voter(1), voter(2));
  introduce(2, "bb");
  configure(voter(1));
  expect([known.isRemoved(1), known.isRemoved(2), known.isRemoved(3)]).toEqual([false, true, false]);
});

it("detects the removal of an initial member that never published its record", () => {
  const known = memberList();
  expect(known.isRemoved(2)).toBe(false);
  configure(voter(1));
  expect([known.isRemoved(1), known.isRemoved(2), known.isRemoved(3)]).toEqual([false, true, false]);
});

it("checks a member's data directory ID against the local record and the log independently", () => {
  const known = memberList();
  known.acquaint(2, "bb");
  expect(known.otherIncarnationOf(2, "bb")).toBeUndefined();
  expect(known.otherIncarnationOf(2, "cc")).toBe("bb");
  // A different data directory ID reaches the log, through a node that had not recorded the first one.
  introduce(2, "cc");
  expect(known.otherIncarnationOf(2, "cc")).toBe("bb");
  expect(known.otherIncarnationOf(2, "bb")).toBe("cc");
  expect(known.acquaint(2, "cc")).toBe("bb");
});

it("permanently remembers a member's latest process start", () => {
  const [first, twin, next] = [
    { number: 4, nonce: "aa", before: [] },
    { number: 4, nonce: "bb", before: [] },
    { number: 5, nonce: "cc", before: [] },
  ];
  expect(memberList().recordStart(2, first)).toBeUndefined();
  expect(memberList().recordStart(2, first)).toBeUndefined();
  expect(memberList().recordStart(2, twin)).toEqual(first);
  expect(memberList().recordStart(2, next)).toBeUndefined();
  expect(memberList().recordStart(2, first)).toEqual(next);
  notes = new KnownPeers(join(dir, "peers.json"));
  expect(memberList().recordStart(2, { number: 5, nonce: "dd", before: [] })).toEqual(next);
});

/** Records calls from unknown peers, each with its own process start. */
function meetUnknownPeers(known: MemberList, from: number, count: number): void {
  for (let id = from; id < from + count; id++) known.recordStart(id, { number: 1, nonce: "ff", before: [] });
}

it("rejects an outdated process start of a peer that is not yet known as a member, also after a restart", () => {
  expect(memberList().recordStart(7, { number: 4, nonce: "aa", before: [] })).toBeUndefined();
  notes = new KnownPeers(join(dir, "peers.json"));
  expect(memberList().recordStart(7, { number: 4, nonce: "bb", before: [] })).toMatchObject({
    number: 4,
    nonce: "aa",
  });
});

it("keeps unknown peers in memory once the disk limit is reached, and persists them when they become members", () => {
  const known = memberList();
  meetUnknownPeers(known, 1_000, 64);
  const lineage = { number: 4, nonce: "aa", before: [] };
  expect(known.recordStart(7, lineage)).toBeUndefined();
  expect(known.recordStart(7, { number: 4, nonce: "bb", before: [] })).toEqual(lineage);
  expect(notes.lineageOf(7)).toBeUndefined();
  configure(voter(1), voter(2), voter(7));
  // The peer's connection may last until this node restarts, so there may be no second handshake.
  known.recordNewMembers();
  expect(notes.lineageOf(7)).toBe("4-aa");
  expect(known.recordStart(7, lineage)).toBeUndefined();
  // Any host can connect, so the least recent unknown peers are evicted.
  meetUnknownPeers(known, 100, 100);
  expect(known.recordStart(100, { number: 1, nonce: "cc", before: [] })).toBeUndefined();
  expect(known.recordStart(199, { number: 1, nonce: "cc", before: [] })).toMatchObject({ nonce: "ff" });
});

it("a joining node records a bounded number of peers before it knows the members", () => {
  const joining = memberList({ ...identity, memberId: 9, founders: [] });
  expect(joining.recordStart(2, { number: 4, nonce: "aa", before: [] })).toBeUndefined();
  notes = new KnownPeers(join(dir, "peers.json"));
  const again = memberList({ ...identity, memberId: 9, founders: [] });
  expect(again.recordStart(2, { number: 4, nonce: "bb", before: [] })).toMatchObject({
    number: 4,
    nonce: "aa",
  });
  for (let id = 100; id < 200; id++) again.recordStart(id, { number: 1, nonce: "cc", before: [] });
  expect(notes.lineageCount).toBe(64);
});

it("rejects a peer's outdated process start even before any configuration is applied", () => {
  configure(voter(1), voter(2), voter(7));
  expect(memberList().recordStart(7, { number: 4, nonce: "aa", before: [] })).toBeUndefined();
  meetUnknownPeers(memberList(), 1_000, 64);
  // The node restarts, and has applied nothing yet.
  machine = new StateMachine({ change: () => undefined });
  notes = new KnownPeers(join(dir, "peers.json"));
  const next = { number: 5, nonce: "bb", before: ["aa"] };
  const known = memberList();
  expect(known.recordStart(7, next)).toBeUndefined();
  expect(known.recordStart(7, { number: 5, nonce: "cc", before: ["aa"] })).toMatchObject({
    number: 5,
    nonce: "bb",
  });
  expect(notes.lineageOf(7)).toBe("5-bb");
});

it("drops the recorded process starts of removed members", () => {
  const known = memberList();
  known.recordStart(2, { number: 1, nonce: "aa", before: [] });
  configure(voter(1), voter(3));
  known.recordStart(3, { number: 1, nonce: "bb", before: [] });
  expect([notes.lineageOf(2), notes.lineageOf(3)]).toEqual([undefined, "1-bb"]);
});

it("looks up a member's data directory ID in the log or in the bootstrap records", () => {
  const known = memberList();
  expect(known.acquaint(2, "bb")).toBe("bb");
  expect(known.acquaint(2, "cc")).toBe("bb");
  introduce(3, "dd");
  expect(known.acquaint(3, "ee")).toBe("dd");
  expect(known.incarnationOf(4)).toBeUndefined();
});

it("dials initial members at the addresses in the options, and later members at those in the configuration", () => {
  const book = [
    ["n2", "proxy:2"],
    ["n3", "proxy:3"],
  ] as const;
  const addresses = (known: MemberList): string[] =>
    known.peersOf({ members: [voter(1), voter(2), voter(3)] }).map(({ address }) => address);
  // The third member was added later, under the name of a removed initial member.
  expect(addresses(memberList(identity, book))).toEqual(["proxy:2", "h:3"]);
  expect(addresses(memberList({ ...identity, founders: [] }, book))).toEqual(["proxy:2", "proxy:3"]);
});

it("a replicated address change overrides the address in the node's options", () => {
  const book = [
    ["n1", "old:1"],
    ["n2", "old:2"],
  ] as const;
  // The first leader had a different member list, so the log's address differs from this node's before any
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

it("also dials a member's previous address, before and after the address change is committed", () => {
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

it("the level rises when all voters, and the learners that have started, support a newer one", () => {
  const known = memberList();
  configure(voter(1), voter(2), { ...voter(3), role: "learner" });
  introduce(1, "aa", OLDEST_LEVEL + 1);
  expect(known.level).toBe(OLDEST_LEVEL);
  // The record that an old release has left does not lower it.
  introduce(2, "bb", 3);
  expect(known.level).toBe(OLDEST_LEVEL);
  introduce(2, "bb", OLDEST_LEVEL + 1);
  expect(known.level).toBe(OLDEST_LEVEL + 1);
  introduce(3, "cc", OLDEST_LEVEL);
  expect(known.level).toBe(OLDEST_LEVEL);
});

it("detects a learner whose version is older than every voter's", () => {
  const known = memberList();
  configure(voter(1), voter(2), { ...voter(3), role: "learner" });
  // Until a member announces a format, an older version can read everything in the log.
  expect(known.isOlderThanVoters(3)).toBe(false);
  introduce(1, "aa", 3);
  // A voter that has not announced its format is ignored.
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
  introduce(2, "bb", 17);
  // The learner announces format 16 just before feature level 17 is recorded.
  introduce(3, "cc", 16);
  introduce(1, "aa", 17, undefined, 17);
  introduce(1, "aa", 17);
  introduce(2, "bb", 15);
  configure(voter(2), { ...voter(3), role: "learner" });
  expect([known.level, known.formatOf(2), machine.member(1)?.clusterLevel]).toEqual([17, 17, 17]);
});
