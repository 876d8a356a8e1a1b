import { median } from "../../bench/statistics.ts";

/**
 * A figure has clearly risen if it exceeds the old one times `factor`, plus `slack`. The slack covers chance
 * in small figures, such as a split vote or the calls in flight at a fault.
 */
const tolerances = {
  "failed calls": { factor: 1.5, slack: 10 },
  "lost locks": { factor: 1, slack: 0 },
  "stalled watches": { factor: 1, slack: 0 },
  elections: { factor: 1.5, slack: 3 },
  "dials by clients": { factor: 1.5, slack: 50 },
  "dials by nginx": { factor: 1.5, slack: 50 },
  "client traffic, KiB": { factor: 1.5, slack: 100 },
  "CPU of nodes, s": { factor: 1.5, slack: 0.5 },
  "CPU of clients, s": { factor: 1.5, slack: 0.5 },
  "peak memory of nodes, MiB": { factor: 1.25, slack: 0 },
  "peak memory of clients, MiB": { factor: 1.25, slack: 0 },
};

type Cost = keyof typeof tolerances;
const costs = Object.keys(tolerances) as Cost[];
export const figureNames = ["successful calls", ...costs] as const;

/** What one release did in one phase. */
export type Figures = Readonly<Record<Cost | "successful calls", number>>;

const onlyWithFaults: readonly Cost[] = ["failed calls", "lost locks", "stalled watches", "elections"];

export const rounded = (figure: number): string => String(Number(figure.toFixed(1)));

/** Returns the reasons why the newer release fails a phase. */
export function judge(older: Figures, newer: Figures, hasFaults: boolean): string[] {
  const findings = costs.flatMap((cost) => {
    if (!hasFaults && onlyWithFaults.includes(cost)) {
      return newer[cost] === 0 ? [] : `${cost}: ${newer[cost]} without a fault`;
    }
    const { factor, slack } = tolerances[cost];
    if (newer[cost] <= older[cost] * factor + slack) return [];
    return `${cost}: rose from ${rounded(older[cost])} to ${rounded(newer[cost])}`;
  });
  if (newer["successful calls"] <= older["successful calls"] / 2) {
    findings.push(`successful calls: only ${newer["successful calls"]}`);
  }
  return findings;
}

/**
 * Judges several runs of a phase by their medians. Failures are also judged by the worst run of each release,
 * because a median hides a rare one.
 */
export function judgeRuns(
  older: readonly Figures[],
  newer: readonly Figures[],
  hasFaults: boolean,
): string[] {
  const findings = [median, worst].flatMap((pick) =>
    judge(combine(older, pick), combine(newer, pick), hasFaults),
  );
  return [...new Set(findings)];
}

function worst(values: number[], name: keyof Figures): number {
  if (name === "successful calls") return Math.min(...values);
  return onlyWithFaults.includes(name) ? Math.max(...values) : median(values);
}

function combine(runs: readonly Figures[], pick: typeof worst): Figures {
  const valuesOf = (name: keyof Figures): number[] => runs.map((run) => run[name]);
  return Object.fromEntries(figureNames.map((name) => [name, pick(valuesOf(name), name)])) as Figures;
}
