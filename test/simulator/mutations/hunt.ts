import { generateSeeds, type Pool } from "../run/pool.ts";
import type { Mutation } from "./mutation.ts";

/** How a mutation was caught. */
export interface Caught {
  /** The invariant that was violated, or the test whose assertion failed. */
  readonly by: string;
  /** Number of seeds needed to catch the mutation. Undefined if it was not tested in the simulator. */
  readonly seeds: number | undefined;
}

/** After this many crashed runs, the mutation is assumed to cause only crashes. */
const CRASHES_MAX = 25;

/**
 * Runs seeds until one violates an invariant or an assertion, and returns undefined if none does. A crash
 * does not count: it shows that the mutated code is broken, not that a checker detects the bug.
 *
 * @throws Error if the mutation keeps crashing the runs.
 */
export async function huntInSimulation(
  pool: Pick<Pool, "run">,
  first: number,
  count: number,
  { theme, options }: Pick<Mutation, "theme" | "options"> = {},
): Promise<Caught | undefined> {
  let found: { readonly seed: number; readonly invariant: string } | undefined;
  const crashes: string[] = [];
  const overrides = { ...options, ...(theme === undefined ? {} : { theme }) };
  await pool.run(generateSeeds(first, count), overrides, ({ seed, violation }) => {
    if (violation?.invariant === "UNEXPECTED") crashes.push(`seed ${seed}: ${violation.message}`);
    else if (violation !== undefined && (found === undefined || seed < found.seed))
      found = { seed, invariant: violation.invariant };
    return found === undefined && crashes.length < CRASHES_MAX;
  });
  if (found !== undefined) return { by: found.invariant, seeds: found.seed - first + 1 };
  if (crashes.length > 0) throw new Error(`runs crashed, but none violated an invariant; ${crashes[0]}`);
  return undefined;
}
