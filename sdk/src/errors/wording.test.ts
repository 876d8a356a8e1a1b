import { expect, it } from "vitest";
import { callName } from "./call-name.ts";
import { duration } from "./duration.ts";

it("formats durations in a natural unit", () => {
  const told = [0.4, 300, 999, 1_000, 1_500, 5_000, 30_000, 119_000, 120_000, 90 * 60_000].map(duration);
  expect(told.join(", ")).toBe("0 ms, 300 ms, 999 ms, 1 s, 1.5 s, 5 s, 30 s, 119 s, 2 min, 90 min");
});

it("error messages use the public names of calls", () => {
  const wire = ["put", "grant", "/quorate.v1.KVService/Get", "/quorate.v1.SpaceService/SetQuota"];
  expect(wire.map(callName)).toEqual(["put", "lease", "get", "quota.set"]);
});
