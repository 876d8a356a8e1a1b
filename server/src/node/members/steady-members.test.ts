import { expect, it } from "vitest";
import { SteadyMembers } from "./steady-members.ts";

it("measures how long a member has continuously met the condition", () => {
  const steady = new SteadyMembers();
  steady.observe(1_000, [1, 2]);
  steady.observe(2_000, [1]);
  steady.observe(3_000, [1, 2]);
  expect([steady.forMs(1), steady.forMs(2), steady.forMs(3)]).toEqual([2_000, 0, 0]);
  expect([steady.has(2), steady.has(3)]).toEqual([true, false]);
  expect([steady.find(2_000), steady.find(2_001)]).toEqual([1, undefined]);
});

it("does not count a long gap between observations towards a member's duration", () => {
  const steady = new SteadyMembers();
  steady.observe(1_000, [1]);
  steady.observe(3_600_000, [1]);
  expect(steady.forMs(1)).toBe(0);
  steady.observe(3_601_000, [1]);
  expect(steady.forMs(1)).toBe(1_000);
});
