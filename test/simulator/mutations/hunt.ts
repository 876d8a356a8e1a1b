import { type Pool, seedsFrom } from "../run/pool.js";
import type { Mutation } from "./mutation.js";

/** How a mutation was caught. */
export interface Caught {
  /** The invariant that tripped, or the test that failed. */
  readonly by: string;
  /** How many seeds it took, counted from the first; undefined outside the simulator. */
  readonly seeds: number | undefined;
}

/**
 * Runs seeds until one trips an invariant, or a process ends for no reason that anybody knows: that is caught
 * as well, by UNEXPECTED. Undefined when nothing of the kind happens. The seeds draw what a
 * mutation leaves open.
 */
export async function huntInSimulation(
  pool: Pool,
  first: number,
  count: number,
  { theme, options }: Pick<Mutation, "theme" | "options"> = {},
): Promise<Caught | undefined> {
  let found: { readonly seed: number; readonly invariant: string } | undefined;
  const overrides = { ...options, ...(theme === undefined ? {} : { theme }) };
  await pool.run(seedsFrom(first, count), overrides, ({ seed, violation }) => {
    if (violation === undefined) return found === undefined;
    if (found === undefined || seed < found.seed) found = { seed, invariant: violation.invariant };
    return false;
  });
  return found === undefined ? undefined : { by: found.invariant, seeds: found.seed - first + 1 };
}
