import { create } from "@bufbuild/protobuf";
import { expect, it } from "vitest";
import { DiscoverResponseSchema } from "#proto";
import { nextStep } from "./enrollment-step.ts";

const node = (name: string, fields = {}) => ({
  address: `${name}:1`,
  found: create(DiscoverResponseSchema, { name, ...fields }),
});
const down = { address: "n4:1", found: "connection refused" };
const led = { formed: true, historyId: "a", leader: "n3", leaderAddress: "proxy:1" };
const waits = (reason: string) => ({ kind: "wait", reason: expect.stringContaining(reason) });

it("only an initial member bootstraps a cluster, and only if every other node reports having no data", () => {
  expect(nextStep([node("n2"), node("n3")], true)).toEqual({ kind: "found" });
  expect(nextStep([node("n2"), node("n3")], false)).toEqual(waits("a running member"));
  expect(nextStep([node("n2"), down], true)).toEqual(waits("n4:1: connection refused"));
});

it("an empty node waits and names the quorum-lost runbook if the remaining members have no leader", () => {
  expect(nextStep([node("n2"), node("n3", { formed: true })], true)).toEqual(waits("quorum-lost"));
});

it("an empty node enrolls at the address where it reached the leader, or else at the leader address that a follower reports", () => {
  expect(nextStep([node("n2", led), node("n3", led)], true)).toEqual({ kind: "enroll", address: "n3:1" });
  expect(nextStep([node("n2", led), down], true)).toEqual({ kind: "enroll", address: "proxy:1" });
});

it("an empty node waits while its peer addresses lead to two different clusters", () => {
  expect(nextStep([node("n2", { ...led, historyId: "b" }), node("n3", led)], true)).toEqual(
    waits("different clusters"),
  );
});

it("a founder that must not form a cluster waits for a member with data, and joins it", () => {
  expect(nextStep([node("n2"), node("n3")], true, "an obstacle")).toEqual(waits("an obstacle"));
  expect(nextStep([node("n2"), node("n3", led)], true, "an obstacle")).toMatchObject({ kind: "enroll" });
});
