import { expect, it } from "vitest";
import { decisiveZone } from "./membership.ts";
import type { MemberInfo } from "./survey.ts";

/** Builds members from the zones of the voters and of the learners. */
const members = (voters: readonly string[], learners: readonly string[] = []): MemberInfo[] =>
  [...voters, ...learners].map((zone, at) => ({
    name: `n${at}`,
    memberId: `${at}`,
    clientEndpoint: "",
    format: 9,
    learner: at >= voters.length,
    zone,
  }));

it.each<[string, string[], RegExp]>([
  ["two of three", ["a", "a", "b"], /^losing zone a would leave 1 of 3 voters, but 2 are needed$/],
  ["all", ["a", "a", "a"], /^losing zone a would leave 0 of 3 voters/],
  ["half", ["a", "a", "b", "b"], /^losing zone a would leave 2 of 4 voters, but 3 are needed$/],
  ["three of five", ["a", "b", "b", "b", "c"], /^losing zone b/],
])("names the zone that has %s of the voters", (_, zones, sentence) => {
  expect(decisiveZone(members(zones))).toMatch(sentence);
});

it("gives no zone warning if the quorum survives any zone's loss, no zones are set, or there are only two voters", () => {
  for (const zones of [
    ["a", "b", "c"],
    ["a", "a", "b", "b", "c"],
    ["", "", ""],
    ["", "", "a"],
    ["a", "a"],
  ]) {
    expect(decisiveZone(members(zones))).toBeUndefined();
  }
  expect(decisiveZone(members(["a", "b", "c"], ["a", "a", "a"]))).toBeUndefined();
});
