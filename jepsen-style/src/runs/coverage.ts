import type { CheckReport } from "../checks/report.js";
import type { Completion, Invoke, Situation } from "../workloads/workload.js";

/** How often a run put one promise to the test. */
export interface Tested {
  readonly workload: string;
  readonly situation: string;
  readonly promise: string;
  readonly count: number;
  /** The verdict on the workload's whole history. */
  readonly verdict: CheckReport["verdict"];
}

/** Counts the situations that the operations of one workload were in. */
export class Coverage {
  readonly #workload: string;
  readonly #counters: readonly { readonly situation: Situation; count: number; misses: number }[];

  constructor(workload: string, situations: readonly Situation[]) {
    this.#workload = workload;
    this.#counters = situations.map((situation) => ({ situation, count: 0, misses: 0 }));
  }

  /** Records the start of an operation, and returns a function that records its end. */
  observe(invoke: Invoke): (completion: Completion) => void {
    const observed = this.#counters.map((counter) => ({
      counter,
      counts: counter.situation.observe(invoke),
    }));
    return (completion) => {
      for (const { counter, counts } of observed) {
        if (counts(completion)) counter.count += 1;
        else if (counter.situation.isMiss?.(completion)) counter.misses += 1;
      }
    };
  }

  /** The reasons why the run is inconclusive. */
  get doubts(): string[] {
    return this.#counters
      .filter(({ situation, count, misses }) => situation.isMiss !== undefined && count <= misses)
      .map(
        ({ situation, count, misses }) =>
          `vacuous: ${this.#workload}: ${count} ${situation.name} succeeded, and ${misses} timed out`,
      );
  }

  tested(verdict: Tested["verdict"]): Tested[] {
    const workload = this.#workload;
    return this.#counters.map(({ situation: { name, promise }, count }) => ({
      workload,
      situation: name,
      promise,
      count,
      verdict,
    }));
  }
}

/** Claims that the promise held only if it was tested and the history is legal. */
export function describeTested({ situation, promise, count, verdict }: Tested): string {
  if (count === 0) return `NOT TESTED: no ${situation} (expected: ${promise})`;
  const counted = count === 1 ? `${situation} (only 1)` : `${count} ${situation}`;
  return `${counted}${verdict === "ok" ? `, ${promise}` : ""}`;
}
