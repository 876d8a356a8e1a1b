import type { Model } from "./model.ts";
import { modelOf } from "./object.ts";

/** A call on a counter. */
export type CounterCall =
  | { readonly f: "read"; readonly key: string; readonly value: number }
  /** Adds, or subtracts if negative. */
  | { readonly f: "add"; readonly key: string; readonly value: number };

/** Models one counter per key, with add and read. */
export function counterModel(initial = 0): Model<CounterCall> {
  const sumOf = (calls: readonly CounterCall[]): number =>
    calls.reduce((sum, { f, value }) => (f === "add" ? sum + value : sum), initial);
  return modelOf<CounterCall>({
    name: "counter",
    behaviour: () => ({
      initial: String(initial),
      step: (state, { f, value }) => {
        if (f === "add") return String(Number(state) + value);
        return Number(state) === value ? state : undefined;
      },
    }),
    readsOnly: ({ f }) => f === "read",
    describe: ({ f, value }) => (f === "read" ? `read -> ${value}` : `add ${value}`),
    describeStateAfter: (calls) => String(sumOf(calls)),
    mismatch: (before, { value }) => `expected ${sumOf(before)}, got ${value}`,
    observes: ({ f }) => f === "read",
  });
}
