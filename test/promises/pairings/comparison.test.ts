import { expect, it } from "vitest";
import { regressions } from "./comparison.ts";

it("the cross-version comparison reports changed, failed and missing checks, but not new fields or fixed errors", () => {
  const [one, error] = [{ value: { a: 1 } }, { error: "denied" }];
  const before = { grown: one, corrected: error, changed: one, failed: one, missing: one };
  const now = {
    grown: { value: { a: 1, b: 2 } },
    corrected: one,
    changed: { value: { a: 2 } },
    failed: error,
  };
  const found = regressions(new Map(Object.entries(before)), new Map(Object.entries(now)));
  expect(found.map((line) => line.split(":")[0])).toEqual(["changed", "failed", "missing"]);
});
