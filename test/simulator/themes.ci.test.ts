import { expect, it } from "vitest";
import { bundleSimulation, withBundleFolder } from "./build/bundle.ts";
import { judgeSeeds } from "./run/judged-seeds.ts";
import { drawOptions } from "./run/options.ts";
import { generateSeeds, Pool } from "./run/pool.ts";

/** The nightly test runs all of these seeds, and `one-seed.smoke.test.ts` runs the first. */
const CANDIDATES = [...generateSeeds(2, 39)];
const SEEDS_TWICE = 2;

it("a seed of each theme violates no invariant, and a repeated seed produces the same trace", async () => {
  const byTheme = new Map(CANDIDATES.map((seed) => [drawOptions(seed, {}).theme, seed]));
  expect([...byTheme.keys()]).toContain("outages");
  const seeds = [...byTheme.values()];
  const [once, again] = await withBundleFolder(async (folder) => {
    // Each further thread would spend seconds on optimizing the same code.
    const pool = new Pool(await bundleSimulation(folder), 1);
    return [await judgeSeeds(pool, seeds), await judgeSeeds(pool, seeds.slice(-SEEDS_TWICE))];
  });
  expect(once).toMatchObject({ violations: [], runs: seeds.length });
  expect(new Set(again.traces.values()).size).toBe(SEEDS_TWICE);
  for (const [seed, trace] of again.traces) expect(once.traces.get(seed), `seed ${seed}`).toBe(trace);
});
