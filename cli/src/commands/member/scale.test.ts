import { expect, it } from "vitest";
import { scalingPlan } from "./scale.ts";

const plan = (names: string, count: number) =>
  scalingPlan(
    names.split(" ").map((name) => ({ name })),
    "q",
    count,
  );

it("scaling fills gaps in member ordinals, removes the highest first, and ignores unrelated names", () => {
  expect(plan("q-0 q-10 q-2 q-4 q-05 q-east-7 backup", 4)).toEqual({
    added: ["q-1", "q-3"],
    removed: ["q-10", "q-4"],
  });
  expect(plan("q-0 q-1 q-2", 3)).toEqual({ added: [], removed: [] });
});

it("rejects a name that no member has", () => {
  expect(() => plan("n1 n2 n3", 5)).toThrow("no member is named like q-0");
});
