import { describe, expect, it } from "vitest";
import { drawOptions } from "../run/options.ts";
import type { Pool } from "../run/pool.ts";
import type { SeedResult } from "../run/result.ts";
import { huntInSimulation } from "./hunt.ts";

function resultOf(seed: number, invariant: string | undefined): SeedResult {
  return {
    seed,
    options: drawOptions(seed, {}),
    traceHash: "",
    violation:
      invariant === undefined ? undefined : { invariant, message: "why", details: "", stack: "", trace: [] },
    simulatedMs: 0,
    realMs: 0,
    events: 0,
    messages: 0,
    membershipChanges: 0,
    transfers: 0,
    faults: {},
    counts: {},
  };
}

/** Creates a fake pool in which each seed violates the invariant that `violatedBy` returns. */
function poolOf(violatedBy: (seed: number) => string | undefined): Pick<Pool, "run"> {
  return {
    async run(seeds, _overrides, onResult) {
      for (const seed of seeds) if (!onResult(resultOf(seed, violatedBy(seed)))) return;
    },
  };
}

describe("a mutation in the simulator", () => {
  it("a mutation is caught by the first violated invariant, not by an earlier crash", async () => {
    const pool = poolOf((seed) => [undefined, "UNEXPECTED", "LIN", "DUR"][seed - 1]);
    expect(await huntInSimulation(pool, 1, 10)).toEqual({ by: "LIN", seeds: 3 });
  });

  it("a mutation that only crashes is reported without trying every seed", async () => {
    const pool = poolOf((seed) => (seed < 1_000 ? "UNEXPECTED" : "LIN"));
    await expect(huntInSimulation(pool, 1, 5_000)).rejects.toThrow("none violated an invariant; seed 1");
  });

  it("a mutation is not caught if every run passes", async () => {
    const pool = poolOf(() => undefined);
    expect(await huntInSimulation(pool, 1, 10)).toBeUndefined();
  });
});
