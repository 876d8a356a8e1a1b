import { expect, it } from "vitest";
import { nearest } from "./nearest.ts";

it.each([
  ["gte", "get"],
  ["TIMEOUT", "timeoutMs"],
  ["x", undefined],
  ["", undefined],
  ["remove", undefined],
])("takes %j for %s", (typed, meant) => {
  expect(nearest(typed, ["ls", "get", "timeoutMs"])).toBe(meant);
});
