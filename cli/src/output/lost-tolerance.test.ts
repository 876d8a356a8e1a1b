import { expect, it } from "vitest";
import type { Member } from "#sdk";
import { lostTolerance } from "./lost-tolerance.ts";

const member = (number: number, learner = false): Member => ({
  name: `n${number}`,
  memberId: `000000000000000${number}`,
  peerAddress: "",
  clientEndpoint: "",
  zone: "",
  leaderPriority: 50,
  learner,
  leader: number === 1,
  format: 3,
});
const voters = (count: number): Member[] => Array.from({ length: count }, (_, i) => member(i + 1));

it("warns when removing a member, by name or ID, leaves no fault tolerance", () => {
  expect(lostTolerance(voters(3), "n3")).toMatch(/without n3 there are only two voters/);
  expect(lostTolerance(voters(3), "0000000000000003")).toMatch(/without n3/);
  expect(lostTolerance(voters(2), "n2")).toMatch(/without n2 there is only one voter/);
  expect(lostTolerance([...voters(3), member(4, true)], "n3")).toMatch(/two voters/);
});

it("does not warn if fault tolerance remains, for a learner, or for a removal that the cluster rejects", () => {
  expect(lostTolerance(voters(5), "n5")).toBeUndefined();
  expect(lostTolerance(voters(4), "n4")).toBeUndefined();
  expect(lostTolerance([...voters(3), member(4, true)], "n4")).toBeUndefined();
  expect(lostTolerance(voters(1), "n1")).toBeUndefined();
  expect(lostTolerance(voters(3), "n9")).toBeUndefined();
});
