import { expect, it } from "vitest";
import { huntInSimulation } from "./mutations/hunt.js";
import { judgeSeeds, simulated } from "./run/judged-seeds.js";

/** Continues after the seeds of `more-seeds.ci.test.ts`. */
const FIRST = 41;
const SEEDS = 160;
const OUTAGE_SEEDS = 20;
/** About ten seeds are enough to catch the known bug. */
const CANARY_SEEDS_MAX = 200;
const TIMEOUT_MS = 3_600_000;

it(
  `${SEEDS} more seeds violate no invariant and reach the coverage floors`,
  async () => {
    const judgement = await simulated((pool) => judgeSeeds(pool, FIRST, SEEDS));
    expect(judgement).toMatchObject({ violations: [], missedFloors: [], runs: SEEDS });
  },
  TIMEOUT_MS,
);

it(
  `${OUTAGE_SEEDS} seeds with outages violate no invariant`,
  async () => {
    const judgement = await simulated((pool) => judgeSeeds(pool, 2, OUTAGE_SEEDS, { theme: "outages" }));
    expect(judgement).toMatchObject({ violations: [], runs: OUTAGE_SEEDS });
  },
  TIMEOUT_MS,
);

it(
  "the simulator catches an injected bug that grants votes regardless of the candidate's log",
  async () => {
    const caught = await simulated(
      (pool) => huntInSimulation(pool, 1, CANARY_SEEDS_MAX),
      "up-to-date-check-missing",
    );
    expect(caught?.by).toMatch(/^(LC|DUR|SMS|ES|ASSERT|LIN)$/);
  },
  TIMEOUT_MS,
);
