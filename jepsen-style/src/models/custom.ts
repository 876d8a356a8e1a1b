import { inspect, isDeepStrictEqual } from "node:util";
import { deserialize, serialize } from "node:v8";
import type { Model } from "./model.js";
import { modelOf } from "./object.js";

/** An operation, as a custom model sees it. */
export interface ModelOperation<Input = unknown> {
  /** The function that was called. */
  readonly f: string;
  /** Its argument; null for none. */
  readonly input: Input;
  /** The result: null if the operation returned nothing, or undefined if its outcome is unknown. */
  readonly output: unknown;
}

/** The sequential behaviour of one object. Each key of a history is a separate object. */
export interface CustomModel<State = unknown, Input = unknown> {
  /** Returns the first state: any value that `structuredClone` can copy. */
  init(): State;
  /**
   * Returns the next state, and the output that the operation must have had; without `output`, any is
   * accepted. Returns undefined if the operation is impossible in this state. `state` is a copy, and may be
   * modified. A Set or Map in the output matches its entries in any order.
   */
  step(
    state: State,
    operation: ModelOperation<Input>,
  ): { readonly state: State; readonly output?: unknown } | undefined;
  /** The functions that never change the state. Listing them gives faster checks and shorter reports. */
  readonly readOnly?: readonly string[];
}

export type CustomCall = ModelOperation & { readonly key: string };

/** A custom model threw, or broke its contract. */
export class ModelError extends Error {
  override readonly name = "ModelError";
}

export function isCustomModel(value: unknown): value is CustomModel {
  return ["init", "step"].every((name) => typeof Reflect.get(Object(value), name) === "function");
}

/** Encodes a value as JSON, with sets and maps as arrays, and bigints, NaN and ±Infinity as text. */
export function jsonOf(value: unknown): string {
  return JSON.stringify(value ?? null, (_, part: unknown) => {
    if (typeof part === "bigint" || (typeof part === "number" && !Number.isFinite(part))) return String(part);
    return part instanceof Set || part instanceof Map ? [...part] : part;
  });
}

/** Whether a model's output equals a recorded one, apart from the order within its sets and maps. */
function matches(expected: unknown, recorded: unknown): boolean {
  if (expected === recorded) return true;
  if (typeof expected === "string" || Number.isFinite(expected)) return false;
  const json: unknown = JSON.parse(jsonOf(expected));
  if (isDeepStrictEqual(json, recorded)) return true;
  if (!isObject(expected) || !isObject(json) || !isObject(recorded) || "toJSON" in expected) return false;
  const names = Object.keys(json);
  const unmatched = Object.values(recorded);
  if (Array.isArray(json) !== Array.isArray(recorded) || names.length !== unmatched.length) return false;
  if (!(expected instanceof Set || expected instanceof Map))
    return names.every((name) => matches(expected[name], recorded[name]));
  for (const entry of expected) {
    const at = unmatched.findIndex((other) => matches(entry, other));
    if (at < 0) return false;
    unmatched.splice(at, 1);
  }
  return true;
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null;
}

// Equal states may serialize differently, but that only slows the search. Correctness requires only that
// different states get different strings.
const textOf = (state: unknown): string => serialize(state).toString("latin1");
const stateOf = (text: string): unknown => deserialize(Buffer.from(text, "latin1"));

/** Adapts a custom model to the search. */
export function customModel(custom: CustomModel): Model<CustomCall> {
  const readsOnly = ({ f }: CustomCall): boolean => custom.readOnly?.includes(f) === true;
  const initial = guarded(
    () => "init",
    () => textOf(custom.init()),
  );
  const apply = (before: string, call: CustomCall): string | undefined => {
    const { f, input, output } = call;
    const next = custom.step(stateOf(before), structuredClone({ f, input, output }));
    if (next === undefined) return undefined;
    // Reject a misspelled `output` field. It would never be compared, so every history would pass.
    if (!("state" in Object(next)) || (!("output" in next) && Object.keys(next).length > 1))
      throw new Error(`expected { state, output } or undefined, found ${inspect(next)}`);
    const isCompared = output !== undefined && "output" in next;
    if (isCompared && !matches(next.output, output)) return undefined;
    if (!readsOnly(call)) return textOf(next.state);
    if (isDeepStrictEqual(next.state, stateOf(before))) return before;
    throw new Error(`${f} is listed in readOnly, but changed the state`);
  };
  const step = (before: string, call: CustomCall): string | undefined =>
    guarded(
      () => `step for "${describe(call)}"`,
      () => apply(before, call),
    );
  return modelOf<CustomCall>({
    name: "custom",
    behaviour: () => ({ initial, step }),
    readsOnly,
    describe,
    describeStateAfter: (calls) =>
      jsonOf(stateOf(calls.reduce((state, call) => step(state, call) ?? state, initial))),
  });
}

function describe({ f, input, output }: CustomCall): string {
  const result = output === null ? "" : ` -> ${output === undefined ? "unknown" : jsonOf(output)}`;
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
