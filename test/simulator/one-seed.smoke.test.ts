import { expect, it } from "vitest";
import { judgeSeeds, simulated } from "./run/judged-seeds.ts";

it("a simulated cluster violates no invariant under the faults of one seed", async () => {
  expect(await simulated((pool) => judgeSeeds(pool, [1]))).toMatchObject({ violations: [], runs: 1 });
});
