import type { Outcome } from "./outcome.ts";

/** The per-round ratios of a metric between two systems; empty if either was not measured. */
export function ratiosOf<Of>(
  own: Outcome<Of> | undefined,
  other: Outcome<Of> | undefined,
  figureOf: (run: Of) => number,
): number[] {
  if (own === undefined || other === undefined || "unmeasured" in own || "unmeasured" in other) return [];
  return own.runs.flatMap((run, round) => {
    const beside = other.runs[round];
    return beside === undefined ? [] : figureOf(run) / figureOf(beside);
  });
}
