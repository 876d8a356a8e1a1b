import { expect, it } from "vitest";
import { judgeSeeds, simulated } from "./run/judged-seeds.js";

/** Continues after the seeds of `first-seeds.ci.test.ts`. */
const FIRST = 5;
const SEEDS = 36;
const TIMEOUT_MS = 900_000;

it(`${SEEDS} more seeds violate no invariant`, { timeout: TIMEOUT_MS }, async () => {
  const judgement = await simulated((pool) => judgeSeeds(pool, FIRST, SEEDS));
  expect(judgement).toMatchObject({ violations: [], runs: SEEDS });
});
