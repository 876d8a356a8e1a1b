import type { Model } from "./model.ts";
import { modelOf } from "./object.ts";

/** A call on a mutex. An anonymous caller has the holder `""`. */
export interface MutexCall {
  readonly f: "acquire" | "release";
  readonly key: string;
  /** The new holder, or the one that releases it: only the holder can release. */
  readonly holder: string;
}

/** The state of an unlocked mutex. Locked states use a different prefix, so they cannot collide with it. */
const FREE = "free";

/**
 * Models one mutex per key, initially unlocked. It can be acquired only when unlocked, and released only by
 * its holder.
 */
export const mutexModel: Model<MutexCall> = modelOf<MutexCall>({
  name: "mutex",
  behaviour: () => ({
    initial: FREE,
    step: (state, { f, holder }) => {
      const held = `held by ${holder}`;
      if (f === "acquire") return state === FREE ? held : undefined;
      return state === held ? FREE : undefined;
    },
  }),
  readsOnly: () => false,
  describe: ({ f, holder }) => (holder === "" ? f : `${f} by ${holder}`),
  describeStateAfter: (calls) => {
    const last = calls.at(-1);
    if (last === undefined || last.f === "release") return FREE;
    return last.holder === "" ? "held" : `held by ${last.holder}`;
  },
  mismatch: (_, { f }) =>
    f === "acquire" ? "expected refused, got acquired" : "expected refused, got released by a non-holder",
});
