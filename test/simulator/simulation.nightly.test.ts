import { expect, it } from "vitest";
import { outageKinds } from "./faults/outage-log.ts";
import { huntInSimulation } from "./mutations/hunt.ts";
import { judgeSeeds, simulated } from "./run/judged-seeds.ts";
import { generateSeeds } from "./run/pool.ts";

const SEEDS = 200;
const OUTAGE_SEEDS = 21;
/** About ten seeds are enough to catch the known bug. */
const CANARY_SEEDS_MAX = 200;
const TIMEOUT_MS = 3_600_000;

it(
  `${SEEDS} seeds violate no invariant and reach the coverage floors`,
  async () => {
    const judgement = await simulated((pool) => judgeSeeds(pool, generateSeeds(1, SEEDS)));
    expect(judgement).toMatchObject({ violations: [], missedFloors: [], runs: SEEDS });
  },
  TIMEOUT_MS,
);

it(
  `${OUTAGE_SEEDS} seeds with outages violate no invariant`,
  async () => {
    const judgement = await simulated((pool) =>
      judgeSeeds(pool, generateSeeds(1, OUTAGE_SEEDS), { theme: "outages" }),
    );
    expect(judgement).toMatchObject({ violations: [], runs: OUTAGE_SEEDS });
    // Each kind can hit the leader or the followers. Judging all of these takes `simulate --outages 200`.
    expect(judgement.unjudgedOutages.length).toBeLessThan(outageKinds.length);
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
