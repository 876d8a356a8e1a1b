import { expect, it } from "vitest";
import { clusterIdOf, isFirstMember, memberIdOf, newMemberId } from "./first-members.ts";

const names = ["n1", "n2", "n3"].map((name, i) => ({ name, address: `h:${i}` }));

it("distinguishes an initial member from a later member with the same name", () => {
  const clusterId = clusterIdOf("token", names);
  expect(isFirstMember(clusterId, memberIdOf(clusterId, "n3"), "n3")).toBe(true);
  expect(isFirstMember(clusterId, newMemberId("n3"), "n3")).toBe(false);
  expect(isFirstMember(clusterIdOf("other", names), memberIdOf(clusterId, "n3"), "n3")).toBe(false);
});
