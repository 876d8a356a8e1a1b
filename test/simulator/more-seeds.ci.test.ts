import { expect, it } from "vitest";
import { judgeSeeds, simulated } from "./run/judged-seeds.js";

/** Continues after the seeds of `first-seeds.ci.test.ts`. */
const FIRST = 5;
const SEEDS = 36;
/** Three of these seeds have a fleet. */
const OUTAGES = { first: 19, seeds: 7 };
const TIMEOUT_MS = 900_000;

it(`${SEEDS} more seeds violate no invariant`, { timeout: TIMEOUT_MS }, async () => {
  const judgement = await simulated((pool) => judgeSeeds(pool, FIRST, SEEDS));
  expect(judgement).toMatchObject({ violations: [], runs: SEEDS });
});

it("clients recover from each kind of outage in the promised time", { timeout: TIMEOUT_MS }, async () => {
  const judgement = await simulated((pool) =>
    judgeSeeds(pool, OUTAGES.first, OUTAGES.seeds, { theme: "outages" }),
  );
  expect(judgement).toMatchObject({ violations: [], unjudgedOutages: [], runs: OUTAGES.seeds });
});
