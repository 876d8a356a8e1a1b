import type { Unsupported } from "../drivers/driver.js";

/** The figures that a trial found, by name. */
export type Figures = Readonly<Record<string, number>>;

/** One system's result for each round, or the reason why it was not measured. */
export type Outcome<Of> = Measured<Of> | Unsupported;

export interface Measured<Of> {
  readonly client: string;
  /** The result of each completed round; never empty. */
  readonly runs: readonly Of[];
  /** Why there are fewer runs than rounds. */
  readonly failure?: string;
}

/** The outcome of a system's runs: all of them, or those before a failure. */
export function outcomeOf<Of>(client: string, runs: readonly Of[], failure?: string): Outcome<Of> {
  if (runs.length === 0) return { unmeasured: `it failed: ${failure}` };
  return failure === undefined ? { client, runs } : { client, runs, failure };
}

/** All values of one figure of a trial. */
export function valuesOf(outcome: Outcome<Figures> | undefined, figure: string): number[] {
  if (outcome === undefined || "unmeasured" in outcome) return [];
  return outcome.runs.flatMap((run) => run[figure] ?? []);
}
