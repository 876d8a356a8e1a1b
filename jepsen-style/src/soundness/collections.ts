import { type CustomCall, customModel } from "../models/custom.ts";
import type { CustomModel } from "../models/custom-model.ts";
import type { Reference } from "./reference.ts";

/** What `put` and `get` do to a list of distinct values. `get` returns its output and the next list. */
interface Rules {
  put(values: readonly string[], value: string): readonly string[];
  get(values: readonly string[], value: string): readonly [output: unknown, values: readonly string[]];
}

const CACHE_ENTRIES = 2;

const withValue = (values: readonly string[], value: string): string[] => [...new Set([...values, value])];
const touched = (values: readonly string[], value: string): string[] => [
  ...values.filter((one) => one !== value),
  value,
];

/** The reference keeps a list, so it shares no code with the checker's handling of sets, maps and objects. */
function referenceOf<State>(model: CustomModel<State, string>, rules: Rules): Reference<CustomCall> {
  return {
    // Group even the first states, or else a small history would be searched without groups.
    model: customModel(model, 0),
    initial: "[]",
    silent: [],
    draw: (random, key, value) => ({ f: random.pick(["put", "get"]), key, input: `v${value}`, output: null }),
    apply: (state, call) => {
      const [values, value]: [string[], string] = [JSON.parse(state), String(call.input)];
      const [output, after] = call.f === "put" ? [null, rules.put(values, value)] : rules.get(values, value);
      return { call: { ...call, output }, state: JSON.stringify(after) };
    },
    forget: (call) => ({ ...call, output: undefined }),
  };
}

const unordered: Rules = { put: withValue, get: (values) => [values.toSorted(), values] };

/** Custom models with collections. The order of the entries matters in the last three. */
export const CUSTOM_REFERENCES: Readonly<Record<string, Reference<CustomCall>>> = {
  "custom-set": referenceOf(
    {
      init: () => new Set<string>(),
      readOnly: ["get"],
      step: (set, { f, input }) => (f === "put" ? { state: set.add(input) } : { state: set, output: set }),
    },
    unordered,
  ),
  "custom-object": referenceOf<object>(
    {
      init: () => ({}),
      unordered: true,
      step: (state, { f, input }) =>
        f === "put" ? { state: { ...state, [input]: true } } : { state, output: Object.keys(state).sort() },
    },
    unordered,
  ),
  "custom-cache": referenceOf(
    {
      init: () => new Map<string, boolean>(),
      step(cache, { f, input }) {
        const isHit = cache.delete(input);
        if (f === "put" || isHit) cache.set(input, true);
        const state = new Map([...cache].slice(-CACHE_ENTRIES));
        return f === "put" ? { state } : { state, output: [isHit, state.size] };
      },
    },
    {
      put: (values, value) => touched(values, value).slice(-CACHE_ENTRIES),
      get: (values, value) => {
        const isHit = values.includes(value);
        return [[isHit, values.length], isHit ? touched(values, value) : values];
      },
    },
  ),
  "custom-waiters": referenceOf(
    {
      init: () => new Set<string>(),
      step(state, { f, input }) {
        if (f === "put") return { state: state.add(input) };
        const isFirst = [...state][0] === input && state.delete(input);
        return { state, output: isFirst || state.size };
      },
    },
    {
      put: withValue,
      get: (values, value) => (values[0] === value ? [true, values.slice(1)] : [values.length, values]),
    },
  ),
  "custom-listing": referenceOf<object>(
    {
      init: () => ({}),
      step(state, { f, input, output }) {
        if (f === "put") return { state: { ...state, [input]: true } };
        return output === undefined || String(output) === String(Object.keys(state)) ? { state } : undefined;
      },
    },
    { put: withValue, get: (values) => [values, values] },
  ),
};
