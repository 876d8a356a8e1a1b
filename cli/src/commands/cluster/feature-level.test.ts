import { expect, it } from "vitest";
import { NEWEST_LEVEL, OLDEST_LEVEL } from "#common/feature-levels";
import type { Member } from "#sdk";
import { featureLevelOf } from "./feature-level.ts";

const member = (name: string, format: number, learner = false): Member => {
  return {
    name,
    format,
    learner,
    memberId: "",
    peerAddress: "",
    clientEndpoint: "",
    leader: false,
    zone: "",
    leaderPriority: 50,
  };
};

it("uses the oldest member's feature level, and names the members that hold it back", () => {
  expect(featureLevelOf([member("n1", 7), member("n2", 7)])).toEqual({
    level: 7,
    newest: 7,
    heldBackBy: [],
    waiting: [],
  });
  const mixed = featureLevelOf([member("n1", 7), member("n2", 5), member("n3", 7)]);
  expect(mixed).toMatchObject({ level: 5, newest: 7, heldBackBy: ["n2"] });
});

it("includes voters but not learners that have not joined yet in the feature level", () => {
  expect(featureLevelOf([member("n1", 7), member("n2", 0)])).toMatchObject({ level: 0, heldBackBy: ["n2"] });
  expect(featureLevelOf([member("n1", 7), member("n2", 0, true)])).toMatchObject({
    level: 7,
    heldBackBy: [],
  });
});

it("reports at least the oldest level once a member of this release runs", () => {
  expect(featureLevelOf([member("n1", NEWEST_LEVEL), member("n2", 14)])).toMatchObject({
    level: OLDEST_LEVEL,
    heldBackBy: ["n2"],
  });
});
