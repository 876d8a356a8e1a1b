import type { ApiChoice } from "../apis/api.ts";
import type { OutcomeCounts } from "../reports/tally.ts";
import type { Convergence } from "./convergence.ts";
import type { Tested } from "./coverage.ts";
import type { Judgement } from "./judgement.ts";
import type { ClientWait } from "./wait-meter.ts";

/** The results of a run, as in results.json. */
export interface RunResults extends Judgement {
  readonly workloads: readonly string[];
  readonly api: ApiChoice;
  readonly nemeses: readonly string[];
  readonly nodes: number;
  /** The round trip that the run added between zones; 0 if it had no zones. */
  readonly zoneRoundTripMs: number;
  readonly timeLimitS: number;
  readonly rate: number;
  readonly concurrency: number;
  readonly keys: number;
  readonly seed: number;
  readonly unsafeTest: string | null;
  /** Outcome counts by workload and function. */
  readonly operations: Readonly<Record<string, Readonly<Record<string, OutcomeCounts>>>>;
  /** How often each promise of the workloads was put to the test. */
  readonly tested: readonly Tested[];
  readonly faults: Readonly<Record<string, number>>;
  /** The longest wait of each client during the load. */
  readonly waits: readonly ClientWait[];
  /** How long the healed cluster took until every node was ready; null if that never happened. */
  readonly recoveryMs: number | null;
  readonly convergence: Convergence;
  /** How long the check of the slowest history took. */
  readonly checkMs: number;
  readonly directory: string;
  /** The ID in the paths of the run's keys in an existing cluster; null if it started its own. */
  readonly runId: string | null;
}

/** Whether any fault was injected. */
export function hadFaults(faults: RunResults["faults"]): boolean {
  return Object.values(faults).some((count) => count > 0);
}
