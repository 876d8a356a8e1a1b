import { expect, it } from "vitest";
import { differenceOf } from "./comparison.ts";

const value = Buffer.from("v");
const original = { value, createRevision: 3n, modRevision: 7n, version: 5n, lease: 2n ** 63n - 1n };
const copy = {
  value,
  createRevision: 3,
  modRevision: 7,
  version: 5,
  lease: 2 ** 63,
  exactLease: `${original.lease}`,
} as const;

it.each([
  [{}, undefined],
  [{ value: Buffer.from("w") }, "different value"],
  [{ createRevision: 4 }, "create revision 4 instead of 3"],
  [{ modRevision: 8 }, "mod revision 8 instead of 7"],
  [{ version: 1 }, "version 1 instead of 5"],
  [{ lease: 0 }, "no lease"],
  [{ exactLease: "9223372036854775806" }, "lease 9223372036854775806 instead of 9223372036854775807"],
] as const)("detects that a copied key differs in %o", (changed, difference) => {
  expect(differenceOf({ ...copy, ...changed }, original, true)).toBe(difference);
});

it("compares only the value and the presence of a lease when revisions are not preserved", () => {
  expect(
    differenceOf({ value, createRevision: 90, modRevision: 90, version: 1, lease: 4 }, original, false),
  ).toBeUndefined();
});
