import { expect, it } from "vitest";
import { judgeSeeds, simulated } from "./run/judged-seeds.js";

const SEEDS = 4;
const SEEDS_TWICE = 2;

it(`${SEEDS} seeds violate no invariant, and a repeated seed produces the same trace`, async () => {
  const [once, again] = await simulated(async (pool) => [
    await judgeSeeds(pool, 1, SEEDS),
    await judgeSeeds(pool, 1, SEEDS_TWICE),
  ]);
  expect(once).toMatchObject({ violations: [], runs: SEEDS });
  expect(new Set(again.traces.values()).size).toBe(SEEDS_TWICE);
  for (const [seed, trace] of again.traces) expect(once.traces.get(seed), `seed ${seed}`).toBe(trace);
});
