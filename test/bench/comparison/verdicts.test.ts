import { expect, it } from "vitest";
import type { Run } from "./measure.ts";
import type { Results } from "./results.ts";
import { verdict, verdicts } from "./verdicts.ts";

const run = (perSecond: number): Run => ({
  perSecond,
  acknowledged: perSecond,
  p50Ms: 1,
  p99Ms: 2,
  p999Ms: 3,
  serversMicros: 4,
  loadMicros: 5,
  peakBytes: 6,
});
const results: Results = {
  date: "2026-01-01",
  measuredMs: 1_000,
  rounds: 3,
  machine: { processors: 2, model: "", node: "" },
  systems: [
    { name: "quorate", title: "Quorate" },
    { name: "etcd", title: "etcd" },
  ],
  rows: [
    {
      case: "lease-grant",
      size: 100,
      outcomes: [
        { client: "", runs: [run(80), run(300), run(90)] },
        { client: "", runs: [run(100), run(100), run(100)] },
      ],
    },
    {
      case: "list",
      size: 10,
      outcomes: [{ client: "", runs: [run(80)] }, { unmeasured: "it failed" }],
    },
  ],
  trials: [
    {
      trial: "failover-kill",
      outcomes: [{ client: "", runs: [{ gapMs: 90 }, { gapMs: 2_000 }, { gapMs: 80 }] }],
    },
  ],
};

it("verdicts use the median of the per-round ratios, and of each trial's figures", () => {
  const [, ...rows] = verdicts(results);
  expect(rows.map(([, ...rest]) => rest)).toEqual([
    ["at least 3 × etcd", "–", "not measured"],
    ["at least 1 × etcd", "0.900", "missed by 10.0 %"],
    ["at most 1.5 × etcd", "1.00", "met"],
    ["at most 300", "90.0", "met"],
  ]);
});

it.each([
  ["at least", 2, 2, "met"],
  ["at least", 2, 1.5, "missed by 25.0 %"],
  ["at most", 300, 450, "missed by 50.0 %"],
  ["at most", 0, 3, "missed by 3.00"],
] as const)("a target of %s %d with a measured %d gives: %s", (bound, limit, measured, expected) => {
  expect(verdict({ bound, limit }, measured)).toBe(expected);
});
