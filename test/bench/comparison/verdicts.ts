import { inDigits } from "../statistics.ts";
import type { Table } from "../table.ts";
import type { Results } from "./results.ts";
import { type Target, targets } from "./targets.ts";

/** Tabulates the measured value and any shortfall for each target whose case or trial was run. */
export function verdicts(results: Results): Table {
  const run = new Set([...results.rows.map((row) => row.case), ...results.trials.map(({ trial }) => trial)]);
  return [
    ["", "target", "measured", "verdict"],
    ...targets
      .filter(({ by }) => run.has(by))
      .map((target) => {
        const measured = target.measured(results);
        return [
          target.title,
          `${target.bound} ${target.says}`,
          measured === undefined ? "–" : inDigits(measured),
          measured === undefined ? "not measured" : verdict(target, measured),
        ];
      }),
  ];
}

/**
 * Describes whether a target was met. A miss is given relative to the limit, or as an absolute value if the
 * limit is 0.
 */
export function verdict({ bound, limit }: Pick<Target, "bound" | "limit">, measured: number): string {
  const short = bound === "at least" ? limit - measured : measured - limit;
  if (short <= 0) return "met";
  return `missed by ${limit === 0 ? inDigits(short) : `${inDigits((short / limit) * 100)} %`}`;
}
