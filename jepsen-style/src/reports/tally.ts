/** The number of operations by outcome. */
export interface OutcomeCounts {
  ok: number;
  fail: number;
  info: number;
}

/** The outcome fields of a completion event. */
type OutcomeFields = {
  readonly type: keyof OutcomeCounts;
  readonly value?: unknown;
  readonly result?: boolean | undefined;
};

/**
 * Classifies an operation's outcome. An operation that the cluster rejected, such as a write by a former
 * owner, counts as failed.
 */
export function outcomeOf({ type, result }: OutcomeFields): keyof OutcomeCounts {
  return type === "ok" && result === false ? "fail" : type;
}

/** Counts operations by function and outcome. */
export class Tally {
  readonly #counts = new Map<string, OutcomeCounts>();

  /** Counts one operation. */
  add(f: string, completion: OutcomeFields): void {
    const counts = this.#counts.getOrInsertComputed(f, () => ({ ok: 0, fail: 0, info: 0 }));
    counts[outcomeOf(completion)] += 1;
  }

  /** Returns the number of calls to `f` with the given outcome. */
  count(f: string, type: keyof OutcomeCounts): number {
    return this.#counts.get(f)?.[type] ?? 0;
  }

  /** Returns the total number of calls with the given outcome. */
  total(type: keyof OutcomeCounts): number {
    return [...this.#counts.values()].reduce((sum, counts) => sum + counts[type], 0);
  }

  /** All counts by function. */
  byFunction(): Record<string, OutcomeCounts> {
    return Object.fromEntries(this.#counts);
  }
}
