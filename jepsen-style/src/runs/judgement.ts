import type { CheckReport } from "../checks/report.ts";
import type { Tally } from "../reports/tally.ts";
import { OK_SHARE_MIN } from "./bounds.ts";
import type { Convergence } from "./convergence.ts";

/** The operations of one workload. */
export interface WorkloadActivity {
  readonly name: string;
  readonly tally: Tally;
  /** In a mixed run, the counts of each API: the functions must have succeeded through both. */
  readonly byApi?: Readonly<Record<string, Tally>> | undefined;
  /** The functions that must have succeeded. */
  readonly functions: readonly string[];
  /** The factor by which the workload's operations count towards the run's minimum activity; default 1. */
  readonly weight?: number | undefined;
}

/** The activity of a run. */
export interface Activity {
  readonly workloads: readonly WorkloadActivity[];
  readonly faults: Readonly<Record<string, number>>;
  readonly nemeses: readonly string[];
  /** The expected number of operations, given the target rate and the duration. */
  readonly expected: number;
}

/** The activity of one workload, and the check of its history. */
export interface WorkloadEvidence extends WorkloadActivity {
  readonly check: CheckReport;
}

/** The evidence for the verdict on a run. */
export interface Evidence extends Activity {
  readonly workloads: readonly WorkloadEvidence[];
  readonly convergence: Convergence;
  /** Problems other than an illegal history: crashes, a failed recovery, or failed final reads. */
  readonly problems: readonly string[];
}

/** The verdict of a run with the reasons for it. */
export interface Judgement {
  readonly verdict: "ok" | "illegal" | "unknown";
  /** Empty when ok. */
  readonly reasons: readonly string[];
}

/** Returns the reasons why a run had too little activity to be conclusive. */
export function vacuities({ workloads, faults, nemeses, expected }: Activity): string[] {
  const floor = Math.max(1, Math.floor(expected * OK_SHARE_MIN));
  const ok = workloads.reduce((sum, { tally, weight = 1 }) => sum + weight * tally.total("ok"), 0);
  return [
    ...(ok < floor ? [`vacuous: ${ok} operations succeeded, but at least ${floor} were expected`] : []),
    ...workloads.flatMap(({ name, tally, functions }) =>
      functions.filter((f) => tally.count(f, "ok") === 0).map((f) => `vacuous: no ${f} of ${name} succeeded`),
    ),
    ...workloads.flatMap(({ name, tally, byApi = {}, functions }) =>
      Object.entries(byApi).flatMap(([api, own]) =>
        functions
          .filter((f) => tally.count(f, "ok") > 0 && own.count(f, "ok") === 0)
          .map((f) => `vacuous: no ${f} of ${name} succeeded through the ${api} API`),
      ),
    ),
    ...nemeses.filter((name) => (faults[name] ?? 0) === 0).map((name) => `vacuous: no ${name} happened`),
  ];
}

/**
 * The verdict is `illegal` if any violation was found, `unknown` if the run had problems or was inconclusive,
 * and otherwise `ok`.
 */
export function judge(evidence: Evidence): Judgement {
  const { workloads, convergence, problems } = evidence;
  const explanations = (verdict: CheckReport["verdict"]): string[] =>
    workloads
      .filter(({ check }) => check.verdict === verdict)
      .map(({ name, check }) => `${name}: ${check.explanation}`);
  const illegal = [
    ...explanations("illegal"),
    ...(convergence.kind === "diverged"
      ? [
          `diverged: different states at index ${convergence.appliedIndex}: ${JSON.stringify(convergence.hashes)}`,
        ]
      : []),
  ];
  const doubts = [
    ...explanations("unknown"),
    ...(convergence.kind === "unsettled" ? [`the nodes did not settle: ${convergence.reason}`] : []),
    ...problems,
    ...vacuities(evidence),
  ];
  if (illegal.length > 0) return { verdict: "illegal", reasons: [...illegal, ...doubts] };
  return doubts.length > 0 ? { verdict: "unknown", reasons: doubts } : { verdict: "ok", reasons: [] };
}
