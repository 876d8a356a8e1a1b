import { expect, it } from "vitest";
import { nodeFlags } from "./node-flags.ts";

const GIB = 1024 ** 3;
const sizes = ["--max-semi-space-size=16", "--heap-growing-percent=70"];
const others = ["--no-allocation-site-pretenuring", "--expose-gc"];

it("sizes the heap by the machine's memory, whatever the limit of the old generation", () => {
  expect(nodeFlags({ NODE_OPTIONS: "--max-old-space-size=99" }, [], 2 * GIB)).toEqual([...sizes, ...others]);
  expect(nodeFlags({ NODE_OPTIONS: "--max-old-space-size=1536" }, [], GIB)).toEqual(others);
});

it("leaves the sizes to V8 if the whole heap is limited", () => {
  expect(nodeFlags({}, ["--max-heap-size=500"], 2 * GIB)).toEqual(others);
});

it("omits flags that the user has set or negated, in any spelling", () => {
  const env = { NODE_OPTIONS: '"--max_semi_space_size=4"' };
  expect(nodeFlags(env, ["--allocation-site-pretenuring", "--noexpose_gc"], 2 * GIB)).toEqual([sizes[1]]);
});

it("adds nothing to its own flags, so that a process replaces itself only once", () => {
  expect(nodeFlags({}, nodeFlags({}, [], 2 * GIB), 2 * GIB)).toEqual([]);
});
