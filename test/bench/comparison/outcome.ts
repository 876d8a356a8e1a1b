import type { Unsupported } from "../drivers/driver.ts";

/** A trial's measurements, by name. */
export type Figures = Readonly<Record<string, number>>;

/** One system's result for each round, or the reason why it was not measured. */
export type Outcome<Of> = Measured<Of> | Unsupported;

export interface Measured<Of> {
  readonly client: string;
  /** The result of each completed round; never empty. */
  readonly runs: readonly Of[];
  /** The error that prevented the remaining rounds from running. */
  readonly failure?: string;
}

/** Builds an outcome from a system's completed runs and its failure, if any. */
export function outcomeOf<Of>(client: string, runs: readonly Of[], failure?: string): Outcome<Of> {
  if (runs.length === 0) return { unmeasured: `it failed: ${failure}` };
  return failure === undefined ? { client, runs } : { client, runs, failure };
}

/** Returns the value of one measurement from each run of a trial. */
export function valuesOf(outcome: Outcome<Figures> | undefined, figure: string): number[] {
  if (outcome === undefined || "unmeasured" in outcome) return [];
  return outcome.runs.flatMap((run) => run[figure] ?? []);
}
