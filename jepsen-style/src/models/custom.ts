import { inspect, isDeepStrictEqual } from "node:util";
import type { ModelOperation, NondeterministicModel, StepResult, Transition } from "./custom-model.ts";
import { copyOf, decodeState, encodeState, isJsonState, sortedState } from "./custom-state.ts";
import type { Model } from "./model.ts";
import { isNotJson, outputNeeded } from "./not-json.ts";
import { modelOf } from "./object.ts";
import { mayUseOrder } from "./order-use.ts";
import { describeMismatch, jsonOf, matches } from "./outputs.ts";

export type CustomCall = ModelOperation & { readonly key: string };

/** A custom model threw, or broke its contract. */
export class ModelError extends Error {
  override readonly name = "ModelError";
}

/** The number of states of a partition that are compared with the order of their entries. */
const EXACT_STATES = 1_000;

/**
 * Adapts a custom model to the search. A state of the search is the set of all states that the model can be
 * in, so the search itself is deterministic (the subset construction).
 */
export function customModel(custom: NondeterministicModel, exactStates = EXACT_STATES): Model<CustomCall> {
  const readsOnly = ({ f }: CustomCall): boolean => custom.readOnly?.includes(f) === true;
  const initial = initialOf(custom);
  /** The functions whose results the model has compared or rejected. */
  const checked = new Set<string>();
  const describe = (call: CustomCall): string => describeCall(call, checked.has(call.f));
  const resultIn = (state: unknown, { f, input, output }: CustomCall): StepResult<unknown> =>
    custom.step(state, { f, input: copyOf(input), output: copyOf(output) });
  const resultOf = (before: string, call: CustomCall): StepResult<unknown> =>
    resultIn(decodeState(before), call);
  const apply = (before: string, call: CustomCall): string[] => {
    const { f, output } = call;
    const transitions = transitionsOf(resultOf(before, call));
    if (isNotJson(output)) {
      const without = transitionsOf(resultOf(before, { ...call, output: undefined }));
      if (transitions.some(hasOutput) || !isDeepStrictEqual(transitions, without))
        throw new ModelError(outputNeeded(f, output));
    }
    if (transitions.length === 0 || transitions.some(hasOutput)) checked.add(f);
    const states: string[] = [];
    for (const next of transitions) {
      if (output !== undefined && hasOutput(next) && !matches(next.output, output)) continue;
      const after = encodeState(next.state);
      if (readsOnly(call) && !isSameState(before, after))
        throw new Error(
          `${f} is listed in readOnly, but changed the state or the order of its entries: return the state as it was given, or remove ${f} from the list`,
        );
      states.push(after);
    }
    return states;
  };
  const step = (before: string, call: CustomCall): string | undefined => {
    try {
      if (!before.startsWith(SEVERAL)) return encodeSet(apply(before, call));
      return encodeSet(decodeSet(before).flatMap((state) => apply(state, call)));
    } catch (cause) {
      throw modelError(`step for "${describe(call)}"`, cause);
    }
  };
  const ordering = {
    exactStates,
    unordered: (set: string) => encodeSet(decodeSet(set).map(sortedState)) ?? set,
    mayMatter: (set: string, call: CustomCall) =>
      custom.unordered !== true &&
      decodeSet(set).some(
        (state) =>
          !isJsonState(state) ||
          mayUseOrder(
            () => decodeState(state),
            (each) => resultIn(each, call),
          ),
      ),
  };
  const statesAfter = (calls: readonly CustomCall[]): string[] =>
    decodeSet(calls.reduce((state, call) => step(state, call) ?? state, initial));
  return modelOf<CustomCall>({
    name: "custom",
    behaviour: () => ({ initial, step, ordering }),
    readsOnly,
    observes: (call) => readsOnly(call) || checked.has(call.f),
    describe,
    describeStateAfter: (calls) =>
      statesAfter(calls)
        .map((state) => jsonOf(decodeState(state)))
        .join(" or "),
    mismatch: (before, call) => {
      const results = statesAfter(before).map((state) => resultOf(state, call));
      const allowed = results.flatMap(transitionsOf).map(({ output }) => output);
      if (allowed.length > 0) return describeMismatch(allowed, call.output);
      return results.find(isRejection)?.reason ?? "the model rejects it in this state";
    },
  });
}

function isRejection(result: StepResult<unknown>): result is { readonly reason: string } {
  return !("state" in Object(result)) && typeof Reflect.get(Object(result), "reason") === "string";
}

function transitionsOf(result: StepResult<unknown>): readonly Transition<unknown>[] {
  if (result === undefined || isRejection(result)) return [];
  const transitions: readonly Transition<unknown>[] = Array.isArray(result) ? result : [result];
  for (const next of transitions) {
    // Reject a misspelled `output` field. It would never be compared, so every history would pass.
    if (!("state" in Object(next)) || (!("output" in next) && Object.keys(next).length > 1)) {
      throw new Error(
        `expected { state, output }, an array of those, { reason } or undefined, found ${inspect(next)}`,
      );
    }
  }
  return transitions;
}

function hasOutput(transition: Transition<unknown>): boolean {
  return "output" in transition;
}

function isSameState(a: string, b: string): boolean {
  return a === b || (!isJsonState(a) && isDeepStrictEqual(decodeState(a), decodeState(b)));
}

/** The first character of a set of states. No encoded state begins with it. */
const SEVERAL = "[";

/** Encodes a set of encoded states, or returns undefined if it is empty. */
function encodeSet(states: readonly string[]): string | undefined {
  const distinct = states.length > 1 ? [...new Set(states)].sort() : states;
  return distinct.length > 1 ? JSON.stringify(distinct) : distinct[0];
}

function decodeSet(set: string): string[] {
  return set.startsWith(SEVERAL) ? JSON.parse(set) : [set];
}

function describeCall({ f, input, output }: CustomCall, isChecked: boolean): string {
  const result =
    output === null && !isChecked ? "" : ` -> ${output === undefined ? "unknown" : jsonOf(output)}`;
  return `${f}${input === null ? "" : ` ${jsonOf(input)}`}${result}`;
}

function initialOf(custom: NondeterministicModel): string {
  try {
    return encodeState(custom.init());
  } catch (cause) {
    throw modelError("init", cause);
  }
}

function modelError(what: string, cause: unknown): ModelError {
  if (cause instanceof ModelError) return cause;
  return new ModelError(`the model's ${what} failed: ${cause instanceof Error ? cause.message : cause}`, {
    cause,
  });
}
