import { type CustomCall, customModel } from "../models/custom.ts";
import type { NondeterministicModel } from "../models/custom-model.ts";
import type { Operation } from "../models/model.ts";
import { seededRandom } from "../random/seeded-random.ts";
import { type Comparison, compareAlgorithms, compareWithSearch } from "./comparison.ts";
import { confuse, generateHistory } from "./generated-history.ts";
import type { Reference } from "./reference.ts";

/** A key whose `set` may be lost at once, and that may have expired by the time of a `refresh`. */
const expiringKey: NondeterministicModel = {
  init: () => null,
  readOnly: ["get"],
  step: (state, { f, input }) => {
    if (f === "get") return { state, output: state };
    if (f === "set") return [{ state: input }, { state: null }];
    return [
      { state, output: state !== null },
      { state: null, output: false },
    ];
  },
};

/** Generates histories of that key. The value "0" is lost at once, and "1" expires. */
const expiringReference: Reference<CustomCall> = {
  model: customModel(expiringKey),
  initial: "",
  silent: ["get"],
  draw: (random, key, input) => ({
    f: random.pick(["get", "get", "set", "set", "refresh"]),
    key,
    input,
    output: null,
  }),
  apply: (state, call) => {
    if (call.f === "get") return { call: { ...call, output: state || null }, state };
    if (call.f === "set") return { call, state: call.input === "0" ? "" : String(call.input) };
    const after = state === "1" ? "" : state;
    return { call: { ...call, output: after !== "" }, state: after };
  },
  forget: (call) => ({ ...call, output: undefined }),
};

/** Tries every order and, unlike the checker, each next state separately. */
function hasLinearization(state: unknown, left: readonly Operation<CustomCall>[]): boolean {
  if (left.every(({ completedAt }) => completedAt === undefined)) return true;
  return left.some((one) => {
    if (left.some(({ completedAt = one.invokedAt }) => completedAt < one.invokedAt)) return false;
    const { output } = one.call;
    const rest = left.filter((other) => other !== one);
    return [expiringKey.step(state, one.call) ?? []].flat().some((next) => {
      if (!("state" in next) || (output !== undefined && "output" in next && next.output !== output))
        return false;
      return hasLinearization(next.state, rest);
    });
  });
}

/** Compares the checker with brute force, for a model with several next states. */
export function compareExpiring(seed: number): Comparison {
  const random = seededRandom(seed);
  const shape = { operations: 4 + random.below(4), clients: 2 + random.below(3), keys: 1, values: 4 };
  const legal = generateHistory(expiringReference, random, {
    ...shape,
    indeterminate: random.below(3) * 0.15,
  });
  const operations = confuse(random, confuse(random, legal));
  return compareAlgorithms(expiringReference.model, operations, hasLinearization(null, operations));
}

/** Compares every algorithm with the depth-first search, for the same model. */
export const compareExpiringSweeps = (seed: number): Comparison => compareWithSearch(expiringReference, seed);
