import { expect, it } from "vitest";
import { busySubtrees } from "./busy-subtrees.js";

const times = (count: number, keyOf: (i: number) => string): string[] =>
  Array.from({ length: count }, (_, i) => keyOf(i));

it("reports the busiest subtrees, narrowed to the deepest path with nearly all their changes", () => {
  const keys = [
    ...times(40, (i) => `/shop/orders/${i}`),
    ...times(2, () => "/shop/limits"),
    ...times(30, () => "/jobs/last"),
    ...times(10, (i) => `/a${i % 2}/b`),
    "\0user",
  ];
  expect(busySubtrees(keys, 3)).toEqual([
    { key: "/shop/orders", changes: 40 },
    { key: "/jobs/last", changes: 30 },
    { key: "/a0/b", changes: 5 },
  ]);
  expect(busySubtrees([], 3)).toEqual([]);
  expect(busySubtrees(["/a", "/a", "/a/b"], 3)).toEqual([{ key: "/a", changes: 3 }]);
});
