import type { Installed } from "../systems/system.ts";
import type { TrialName } from "../trials/trials.ts";
import type { CaseName } from "./cases.ts";
import type { Run } from "./measure.ts";
import type { Figures, Outcome } from "./outcome.ts";

/** All results of a comparison, as written with `--output`. */
export interface Results {
  /** Date of the run, in ISO 8601 format. */
  readonly date: string;
  readonly machine: { readonly processors: number; readonly model: string; readonly node: string };
  /** Duration of the measurement in each run, in milliseconds. */
  readonly measuredMs: number;
  readonly rounds: number;
  /** The compared systems, with Quorate first. */
  readonly systems: readonly Omit<Installed, "start" | "startSecured">[];
  readonly rows: readonly Row[];
  /** The same cases with TLS and authentication. Empty without `--secure`. */
  readonly secured?: readonly Row[];
  readonly trials: readonly TrialRow[];
}

/** The results of one case at one load size. */
export interface Row {
  readonly case: CaseName;
  readonly size: number;
  /** One outcome per system, in the order of `systems`. */
  readonly outcomes: readonly Outcome<Run>[];
}

/** The results of one trial. */
export interface TrialRow {
  readonly trial: TrialName;
  /**
   * One outcome per system, in the order of `systems`. A trial that measures only Quorate has a single
   * outcome.
   */
  readonly outcomes: readonly Outcome<Figures>[];
}

/**
 * Returns the peak memory of a system's servers over all cases, or 0 if none ran. A single case has no figure
 * of its own, because it inherits the memory of earlier ones.
 */
export function peakBytesOf({ rows }: Results, system: number): number {
  const runs = rows.flatMap(({ outcomes: { [system]: outcome } }) =>
    outcome === undefined || "unmeasured" in outcome ? [] : outcome.runs,
  );
  return Math.max(0, ...runs.map(({ peakBytes }) => peakBytes));
}
