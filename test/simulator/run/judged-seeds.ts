import { bundleSimulation, withBundleFolder } from "../build/bundle.ts";
import { findMutation } from "../mutations/registry.ts";
import { missedFloors, unjudgedOutages } from "./floors.ts";
import type { Overrides } from "./options.ts";
import { Pool } from "./pool.ts";
import type { SeedResult } from "./result.ts";
import { Summary } from "./summary.ts";
import { ThemeFloors } from "./theme-floors.ts";

/**
 * Bundles the simulation, with the named mutation if any, and calls `work` with a pool of threads that run
 * it.
 */
export function simulated<Result>(work: (pool: Pool) => Promise<Result>, mutation?: string): Promise<Result> {
  return withBundleFolder(async (folder) =>
    work(
      new Pool(await bundleSimulation(folder, mutation === undefined ? undefined : findMutation(mutation))),
    ),
  );
}

/** The combined outcome of many seeds. */
export interface Judgement {
  /** Each violation, with the command that reproduces it. No new seeds start after the first. */
  readonly violations: readonly string[];
  /** The coverage floors that the runs missed. */
  readonly missedFloors: readonly string[];
  /** The kinds of outage whose recovery time no run judged. */
  readonly unjudgedOutages: readonly string[];
  /** How many seeds were run. */
  readonly runs: number;
  /** Trace hashes, by seed. */
  readonly traces: ReadonlyMap<number, string>;
}

/** Runs the seeds and prints a summary. */
export async function judgeSeeds(
  pool: Pool,
  seeds: Iterable<number>,
  overrides: Overrides = {},
): Promise<Judgement> {
  const summary = new Summary();
  const themes = new ThemeFloors();
  const violations: string[] = [];
  const traces = new Map<number, string>();
  await pool.run(seeds, overrides, (result) => {
    summary.add(result);
    themes.add(result);
    traces.set(result.seed, result.traceHash);
    if (result.violation !== undefined)
      violations.push(describeViolation(result.seed, overrides, result.violation));
    return violations.length === 0;
  });
  console.log(summary.text());
  return {
    violations,
    missedFloors: [...missedFloors(summary), ...themes.missedFloors()],
    unjudgedOutages: unjudgedOutages(summary),
    runs: summary.runs,
    traces,
  };
}

function describeViolation(
  seed: number,
  overrides: Overrides,
  { invariant, message }: NonNullable<SeedResult["violation"]>,
): string {
  return `seed ${seed}: ${invariant}: ${message} (again: npm run simulate -- --seed ${seed} --options '${JSON.stringify(overrides)}')`;
}
