import { expect, test } from "vitest";
import { NEMESES } from "../nemeses/nemeses.ts";
import { WORKLOADS } from "../workloads/workloads.ts";
import { coveringPairs } from "./matrix.ts";

test("the covering pairs include every workload and nemesis, vary by seed, and work without nemeses", () => {
  for (const nemeses of [NEMESES, NEMESES.slice(0, 3)]) {
    const pairs = coveringPairs(WORKLOADS, nemeses, 6);
    expect(pairs).toHaveLength(Math.max(WORKLOADS.length, nemeses.length));
    expect(new Set(pairs.map(([workload]) => workload))).toEqual(new Set(WORKLOADS));
    expect(new Set(pairs.map(([, nemesis]) => nemesis))).toEqual(new Set(nemeses));
    expect(coveringPairs(WORKLOADS, nemeses, 7)).not.toEqual(pairs);
  }
  expect(coveringPairs(WORKLOADS, [], 7)).toEqual(WORKLOADS.map((workload) => [workload, undefined]));
});
