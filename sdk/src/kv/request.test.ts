import { expect, it } from "vitest";
import { fenceOf } from "./request.ts";

const a = { key: "/a", token: 1 };
const b = { key: "/b", token: 2, shared: true };

it("sends a single lock in the form that every release checks", () => {
  for (const fence of [a, { locks: [a] }])
    expect(fenceOf(fence)).toMatchObject({ key: "/a", token: 1n, locks: [] });
});

it("sends several locks without a token of the fence's own, so that an older node rejects them", () => {
  expect(fenceOf({ locks: [a, b] })).toMatchObject({
    key: "",
    token: 0n,
    shared: false,
    locks: [
      { key: "/a", token: 1n, shared: false },
      { key: "/b", token: 2n, shared: true },
    ],
  });
});
