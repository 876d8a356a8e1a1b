import { expect, it } from "vitest";
import { Rejections } from "./rejections.ts";

/** The rejections of member 1 among `count` voters. */
function rejectionsOf(
  count: number,
  contact: { hasLeaderContact: boolean; sinceContactMs: number },
): Rejections {
  const members = Array.from({ length: count }, (_, at) => ({
    id: at + 1,
    name: `n${at + 1}`,
    address: "",
    role: "voter" as const,
  }));
  return new Rejections({
    raft: { hasLeaderContact: contact.hasLeaderContact, configuration: { members } },
    sinceContactMs: () => contact.sinceContactMs,
    electionTimeoutMs: 1_000,
  });
}

const working = { hasLeaderContact: true, sinceContactMs: 0 };

it("a member of a working majority stops only when the voters that accept it are no quorum", () => {
  const ofThree = rejectionsOf(3, working);
  expect([2, 2, 9, 3].map((peer) => ofThree.isDecisive(peer, 0))).toEqual([false, false, false, true]);
  const ofFive = rejectionsOf(5, working);
  expect([2, 3, 4].map((peer) => ofFive.isDecisive(peer, 0))).toEqual([false, false, true]);
});

it("rejections that are a minute apart do not add up", () => {
  const rejections = rejectionsOf(3, working);
  expect([rejections.isDecisive(2, 0), rejections.isDecisive(3, 60_000)]).toEqual([false, false]);
});

it("an election does not expose a member to one stale node", () => {
  expect(rejectionsOf(3, { hasLeaderContact: false, sinceContactMs: 2_000 }).isDecisive(2, 0)).toBe(false);
});

it.each([
  ["never had a leader", 0],
  ["has long had none", 60_000],
])("a node that %s stops at the first rejection", (_, sinceContactMs) => {
  expect(rejectionsOf(3, { hasLeaderContact: false, sinceContactMs }).isDecisive(2, 0)).toBe(true);
});
