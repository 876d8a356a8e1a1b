import type { Model } from "./model.ts";
import { modelOf } from "./object.ts";

/** A call on a semaphore. */
export interface SemaphoreCall {
  readonly f: "acquire" | "release";
  readonly key: string;
  /** How many permits, at least 1. */
  readonly permits: number;
}

/**
 * Models one semaphore per key, with the given number of permits. Only free permits can be acquired, and only
 * acquired ones released.
 */
export function semaphoreModel(permits: number): Model<SemaphoreCall> {
  return modelOf<SemaphoreCall>({
    name: "semaphore",
    behaviour: () => ({
      initial: String(permits),
      step: (state, call) => {
        const free = Number(state) + (call.f === "acquire" ? -call.permits : call.permits);
        return free < 0 || free > permits ? undefined : String(free);
      },
    }),
    readsOnly: () => false,
    describe: (call) => `${call.f} ${call.permits}`,
    describeStateAfter: (calls) => {
      const taken = calls.reduce(
        (sum, call) => sum + (call.f === "acquire" ? call.permits : -call.permits),
        0,
      );
      return `${permits - taken} of ${permits} permits free`;
    },
    mismatch: (_, { f }) => `expected refused, got ${f}d`,
  });
}
