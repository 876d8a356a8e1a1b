import {
  type CounterCall,
  checkLinearizability,
  counterModel,
  explain,
  type LockCall,
  lockModel,
  type Model,
  type Operation,
} from "#checker";

/** Monotonic timestamps in microseconds. `completedAt` is 0 if the outcome is unknown. */
interface Times {
  readonly invokedAt: number;
  readonly completedAt: number;
}

/** What a client has observed. The Go program prints these as lines of JSON. */
export type Observation =
  | ({ readonly kind: "lock"; readonly call: LockCall } & Times)
  | ({ readonly kind: "counter"; readonly call: CounterCall } & Times)
  | { readonly kind: "violation" | "covered"; readonly text: string };

/** Returns the current time on the clock used to timestamp observations. */
export const now = (): number => Number(process.hrtime.bigint() / 1_000n);

/** The observations of all clients of a run. */
export class History {
  /** How often each feature was used successfully. */
  readonly coverage = new Map<string, number>();
  readonly #locks: (Times & { readonly call: LockCall })[] = [];
  readonly #counters: (Times & { readonly call: CounterCall })[] = [];
  readonly #violations = new Set<string>();

  add(seen: Observation): void {
    if (seen.kind === "lock") this.#locks.push(seen);
    else if (seen.kind === "counter") this.#counters.push(seen);
    else if (seen.kind === "violation") this.#violations.add(seen.text);
    else this.coverage.set(seen.text, (this.coverage.get(seen.text) ?? 0) + 1);
  }

  /** Returns the violations found by clients and checkers. An inconclusive check counts as a violation. */
  violations(): string[] {
    return [...this.#violations, ...check(lockModel, this.#locks), ...check(counterModel(), this.#counters)];
  }
}

function check<Call>(model: Model<Call>, calls: readonly (Times & { readonly call: Call })[]): string[] {
  const operations = calls
    .toSorted((a, b) => a.invokedAt - b.invokedAt)
    .map(
      ({ call, invokedAt, completedAt }, id): Operation<Call> => ({
        id,
        call,
        invokedAt,
        completedAt: completedAt || undefined,
      }),
    );
  const verdict = checkLinearizability(model, operations);
  if (verdict.kind === "ok") return [];
  return [`${model.name}: ${explain(model, verdict, operations.length, ({ id }) => `operation ${id}`)}`];
}
