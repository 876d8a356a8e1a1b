import { expect, it } from "vitest";
import { judgeEach, judgeSeeds, simulated } from "./run/judged-seeds.js";

/** Continues after the seeds of `first-seeds.ci.test.ts`. */
const FIRST = 5;
const SEEDS = 36;
/** Two of these seeds have a large fleet, and one has slow handshakes. */
const OUTAGE_SEEDS = [11, 19, 22, 25, 28, 29, 34, 36, 43, 95_619_170];
const TIMEOUT_MS = 900_000;

it(`${SEEDS} more seeds violate no invariant`, { timeout: TIMEOUT_MS }, async () => {
  const judgement = await simulated((pool) => judgeSeeds(pool, FIRST, SEEDS));
  expect(judgement).toMatchObject({ violations: [], runs: SEEDS });
});

it("clients recover from each kind of outage in the promised time", { timeout: TIMEOUT_MS }, async () => {
  const judgement = await simulated((pool) => judgeEach(pool, OUTAGE_SEEDS, { theme: "outages" }));
  expect(judgement).toMatchObject({ violations: [], unjudgedOutages: [], runs: OUTAGE_SEEDS.length });
});
