import type { CheckReport } from "../checks/report.ts";
import type { Completion, Invoke, Situation } from "../workloads/workload.ts";

/** How often a run put one promise to the test. */
export interface Tested {
  readonly workload: string;
  readonly situation: string;
  readonly promise: string;
  readonly count: number;
  /** The verdict on the workload's whole history, or `unknown` if too many attempts timed out. */
  readonly verdict: CheckReport["verdict"];
}

/** A client can have fewer misses than this by bad luck, before its first success. */
const MISSES_MIN = 3;

interface Counter {
  readonly situation: Situation;
  /** Kept for each client, because the clients of healthy nodes would outweigh those of a broken one. */
  readonly clients: Map<string, { hits: number; misses: number }>;
}

/** Counts the situations that the operations of one workload were in. */
export class Coverage {
  readonly #workload: string;
  readonly #counters: readonly Counter[];

  constructor(workload: string, situations: readonly Situation[]) {
    this.#workload = workload;
    this.#counters = situations.map((situation) => ({ situation, clients: new Map() }));
  }

  /** Records the start of a client's operation, and returns a function that records its end. */
  observe(client: string, invoke: Invoke): (completion: Completion) => void {
    const observed = this.#counters.map((counter) => ({
      counter,
      counts: counter.situation.observe(invoke),
    }));
    return (completion) => {
      for (const { counter, counts } of observed) {
        const own = counter.clients.getOrInsertComputed(client, () => ({ hits: 0, misses: 0 }));
        if (counts(completion)) own.hits += 1;
        else if (counter.situation.isMiss?.(completion)) own.misses += 1;
      }
    };
  }

  /** The reasons why the run is inconclusive. */
  get doubts(): string[] {
    return this.#counters.flatMap((counter) => this.#doubtsOf(counter));
  }

  tested(verdict: Tested["verdict"]): Tested[] {
    return this.#counters.map((counter) => ({
      workload: this.#workload,
      situation: counter.situation.name,
      promise: counter.situation.promise,
      count: countOf(counter),
      verdict: verdict === "ok" && this.#doubtsOf(counter).length > 0 ? "unknown" : verdict,
    }));
  }

  #doubtsOf(counter: Counter): string[] {
    const { situation, clients } = counter;
    return [...clients]
      .filter(([, { hits, misses }]) => misses > hits && (misses >= MISSES_MIN || countOf(counter) === 0))
      .map(
        ([client, { hits, misses }]) =>
          `${this.#workload}: ${misses} of ${hits + misses} ${situation.name} timed out for ${client}`,
      );
  }
}

function countOf({ clients }: Counter): number {
  return [...clients.values()].reduce((sum, { hits }) => sum + hits, 0);
}

/** Claims that the promise held only if it was tested and the history is legal. */
export function describeTested({ situation, promise, count, verdict }: Tested): string {
  if (count === 0) return `NOT TESTED: no ${situation} (expected: ${promise})`;
  const counted = count === 1 ? `${situation} (only 1)` : `${count} ${situation}`;
  return `${counted}${verdict === "ok" ? `, ${promise}` : ""}`;
}
