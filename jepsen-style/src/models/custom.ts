import { inspect, isDeepStrictEqual } from "node:util";
import { deserialize, serialize } from "node:v8";
import type { ModelOperation, NondeterministicModel, StepResult, Transition } from "./custom-model.js";
import type { Model } from "./model.js";
import { modelOf } from "./object.js";
import { describeMismatch, jsonOf, matches } from "./outputs.js";

export type CustomCall = ModelOperation & { readonly key: string };

/** A custom model threw, or broke its contract. */
export class ModelError extends Error {
  override readonly name = "ModelError";
}

/**
 * Adapts a custom model to the search. A state of the search is the set of all states that the model can be
 * in, so the search itself is deterministic (the subset construction).
 */
export function customModel(custom: NondeterministicModel): Model<CustomCall> {
  const readsOnly = ({ f }: CustomCall): boolean => custom.readOnly?.includes(f) === true;
  const initial = guarded(
    () => "init",
    () => encodeState(custom.init()),
  );
  /** The functions whose results the model has compared or rejected. */
  const checked = new Set<string>();
  const describe = (call: CustomCall): string => describeCall(call, checked.has(call.f));
  const resultOf = (before: string, { f, input, output }: CustomCall): StepResult<unknown> =>
    custom.step(decodeState(before), { f, input: copyOf(input), output: copyOf(output) });
  const apply = (before: string, call: CustomCall): string[] => {
    const { f, output } = call;
    const transitions = transitionsOf(resultOf(before, call));
    if (transitions.length === 0 || transitions.some((next) => "output" in next)) checked.add(f);
    return transitions.flatMap((next) => {
      if (output !== undefined && "output" in next && !matches(next.output, output)) return [];
      if (!readsOnly(call)) return [encodeState(next.state)];
      if (isDeepStrictEqual(next.state, decodeState(before))) return [before];
      throw new Error(`${f} is listed in readOnly, but changed the state`);
    });
  };
  const step = (before: string, call: CustomCall): string | undefined =>
    guarded(
      () => `step for "${describe(call)}"`,
      () => encodeSet(decodeSet(before).flatMap((state) => apply(state, call))),
    );
  const statesAfter = (calls: readonly CustomCall[]): string[] =>
    decodeSet(calls.reduce((state, call) => step(state, call) ?? state, initial));
  return modelOf<CustomCall>({
    name: "custom",
    behaviour: () => ({ initial, step }),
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
  return typeof Reflect.get(Object(result), "reason") === "string" && !("state" in Object(result));
}

function transitionsOf(result: StepResult<unknown>): Transition<unknown>[] {
  if (result === undefined || isRejection(result)) return [];
  const transitions = [result].flat();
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

/** The first characters of encoded states. What `serialize` returns begins with neither. */
const PRIMITIVE = "=";
const SEVERAL = "[";

/**
 * Equal states may get different strings, but that only slows the search. Correctness requires only that
 * different states get different strings.
 */
function encodeState(state: unknown): string {
  const isNumber = Number.isFinite(state) && !Object.is(state, -0);
  // JSON is ten times as fast.
  if (isNumber || state === null || typeof state === "string") return PRIMITIVE + JSON.stringify(state);
  return serialize(state).toString("latin1");
}

function decodeState(text: string): unknown {
  return text.startsWith(PRIMITIVE) ? JSON.parse(text.slice(1)) : deserialize(Buffer.from(text, "latin1"));
}

/** Encodes a set of encoded states, or returns undefined if it is empty. */
function encodeSet(states: readonly string[]): string | undefined {
  const distinct = states.length > 1 ? [...new Set(states)].sort() : states;
  return distinct.length > 1 ? JSON.stringify(distinct) : distinct[0];
}

function decodeSet(set: string): string[] {
  return set.startsWith(SEVERAL) ? JSON.parse(set) : [set];
}

/** Copies a recorded value, so that the model may keep or modify it. */
function copyOf(value: unknown): unknown {
  return typeof value === "object" && value !== null ? JSON.parse(JSON.stringify(value)) : value;
}

function describeCall({ f, input, output }: CustomCall, hasOutput: boolean): string {
  const result =
    output === null && !hasOutput ? "" : ` -> ${output === undefined ? "unknown" : jsonOf(output)}`;
  return `${f}${input === null ? "" : ` ${jsonOf(input)}`}${result}`;
}

function guarded<Result>(what: () => string, work: () => Result): Result {
  try {
    return work();
  } catch (cause) {
    throw new ModelError(`the model's ${what()} failed: ${cause instanceof Error ? cause.message : cause}`, {
      cause,
    });
  }
}
