import { expect, it } from "vitest";
import { judgeSeeds, simulated } from "./run/judged-seeds.js";

const SEEDS = 4;
const SEEDS_TWICE = 2;

it(`${SEEDS} seeds and one with outages violate no invariant, and a repeated seed produces the same trace`, async () => {
  const [once, again, outages] = await simulated(async (pool) => [
    await judgeSeeds(pool, 1, SEEDS),
    await judgeSeeds(pool, 1, SEEDS_TWICE),
    await judgeSeeds(pool, 1, 1, { theme: "outages" }),
  ]);
  expect(once).toMatchObject({ violations: [], runs: SEEDS });
  expect(outages).toMatchObject({ violations: [], runs: 1 });
  expect(new Set(again.traces.values()).size).toBe(SEEDS_TWICE);
  for (const [seed, trace] of again.traces) expect(once.traces.get(seed), `seed ${seed}`).toBe(trace);
});
