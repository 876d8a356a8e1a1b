import { expect, it } from "vitest";
import { plantedBugs } from "./bugs.ts";
import { detect } from "./detection.ts";

const cases = plantedBugs.flatMap((bug) =>
  bug.workloads.map((workload) => [workload, bug.name, bug] as const),
);

it.each(cases)("the %s workload finds the bug %s", { timeout: 1_800_000 }, async (workload, _, bug) => {
  const { isCaught, reason } = await detect(bug, workload);
  expect(isCaught, reason).toBe(true);
});
