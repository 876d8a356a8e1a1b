import { ILLEGAL, type Machine, type Model, type Operation } from "./model.ts";
import { describeMismatch } from "./outputs.ts";
import { countBefore } from "./sorted-list.ts";
import { occurring } from "./substrings.ts";

/** A call on a string that starts empty. */
export type AppendCall =
  | { readonly f: "get"; readonly key: string; readonly value: string }
  | { readonly f: "put"; readonly key: string; readonly value: string }
  | { readonly f: "append"; readonly key: string; readonly value: string };

/** Memory for one cached step, in 32-bit words: an entry in a map. */
const TRANSITION_WORDS = 8;

const UNOBSERVED = 0;

/**
 * The maximum number of trailing characters of a string shown in an explanation, enough to include the latest
 * appends.
 */
const SHOWN_CHARACTERS_MAX = 80;

function observedOutputs(operations: readonly Operation<AppendCall>[]): string[] {
  const outputs = new Set<string>();
  for (const { call, completedAt } of operations) {
    if (call.f === "get" && completedAt !== undefined) outputs.add(call.value);
  }
  return [...outputs].sort((a, b) => (a < b ? -1 : a > b ? 1 : 0));
}

/**
 * Three kinds of operation are left out.
 *
 * Indeterminate gets: they promise nothing and change nothing.
 *
 * An indeterminate append of x if no get returned a string that contains x. If it took effect, every get up
 * to the next put would return a string that contains x; so there is none, and up to that put there are only
 * appends, which are legal in every state. The same order without it is legal too, as the put forgets what
 * was there.
 *
 * An indeterminate put of x if no get returned a string that begins with x: the same argument, as every get
 * up to the next put would return a string that begins with x.
 */
function prune(operations: readonly Operation<AppendCall>[]): Operation<AppendCall>[] {
  if (operations.every(({ completedAt }) => completedAt !== undefined)) return [...operations];
  const unknown = operations.filter(
    ({ call, completedAt }) => completedAt === undefined && call.f === "append",
  );
  const outputs = observedOutputs(operations);
  // Most outputs are the beginning of the next one.
  const longest = outputs.filter((output, at) => !outputs[at + 1]?.startsWith(output));
  const contained = occurring(
    unknown.map(({ call }) => call.value),
    longest,
  );
  return operations.filter(({ call, completedAt }) => {
    if (completedAt !== undefined) return true;
    if (call.f === "append") return contained.has(call.value);
    return call.f === "put" && outputs[countBefore(outputs, call.value)]?.startsWith(call.value) === true;
  });
}

/**
 * The prefixes of the strings that gets returned, numbered. A string that is a prefix of none of them can
 * only grow into others that are prefixes of none, and every get is illegal in it, so all such strings are
 * one state.
 *
 * With the returned strings sorted, those that begin with a given prefix are a contiguous range; the prefix
 * is named by the range's first index and its own length, and found by binary search among the strings of the
 * range, never by hashing or building a long string.
 */
class PrefixStates {
  readonly #outputs: readonly string[];
  readonly #ids = new Map<number, number>();
  readonly #firsts: number[] = [UNOBSERVED];
  readonly #lengths: number[] = [0];

  constructor(outputs: readonly string[]) {
    this.#outputs = outputs;
  }

  /** The state for the empty string extended by `value`. */
  fromEmpty(value: string): number {
    return this.#extend(0, 0, value);
  }

  append(state: number, value: string): number {
    if (state === UNOBSERVED) return UNOBSERVED;
    return this.#extend(this.#firsts[state] ?? 0, this.#lengths[state] ?? 0, value);
  }

  /** `first` is the first output that begins with the prefix of `length` characters. */
  #extend(first: number, length: number, value: string): number {
    const prefix = (this.#outputs[first] ?? "").slice(0, length);
    let low = first;
    let high = this.#outputs.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const output = this.#outputs[middle] ?? "";
      // Outputs from `first` on sort at or after the prefix. Those that do not start with it sort after every
      // string that does.
      const below = output.startsWith(prefix) && output.slice(length, length + value.length) < value;
      if (below) low = middle + 1;
      else high = middle;
    }
    const found = this.#outputs[low];
    if (found === undefined || !found.startsWith(value, length) || !found.startsWith(prefix))
      return UNOBSERVED;
    return this.#intern(low, length + value.length);
  }

  #intern(first: number, length: number): number {
    // V8 strings have at most 2^29 characters and there are fewer than 2^24 outputs, so this number fits a
    // double exactly.
    const name = length * 2 ** 24 + first;
    let state = this.#ids.get(name);
    if (state === undefined) {
      state = this.#firsts.length;
      this.#ids.set(name, state);
      this.#firsts.push(first);
      this.#lengths.push(length);
    }
    return state;
  }
}

function compile(operations: readonly Operation<AppendCall>[]): Machine {
  const states = new PrefixStates(observedOutputs(operations));
  const classes = new Map<string, number>();
  const classOfOp = new Int32Array(operations.length);
  const calls = operations.map(({ call }) => call);
  // For each get, the state that it requires; for each put, the state that it produces.
  const target = new Int32Array(operations.length);
  for (const [op, call] of calls.entries()) {
    const name = `${call.f} ${call.value}`;
    let found = classes.get(name);
    if (found === undefined) {
      found = classes.size;
      classes.set(name, found);
    }
    classOfOp[op] = found;
    target[op] = call.f === "append" ? UNOBSERVED : states.fromEmpty(call.value);
  }
  const transitions = new Map<number, number>();

  return {
    initial: states.fromEmpty(""),
    unobserved: UNOBSERVED,
    step: (state, op) => {
      const call = calls[op];
      if (call === undefined) return ILLEGAL;
      switch (call.f) {
        case "get":
          return target[op] === state ? state : ILLEGAL;
        case "put":
          return target[op] ?? UNOBSERVED;
        case "append": {
          if (state === UNOBSERVED) return UNOBSERVED;
          const name = state * classes.size + (classOfOp[op] ?? 0);
          let next = transitions.get(name);
          if (next === undefined) {
            next = states.append(state, call.value);
            transitions.set(name, next);
          }
          return next;
        }
      }
    },
    readOnly: (op) => calls[op]?.f === "get",
    classOf: (op) => classOfOp[op] ?? 0,
    memoryWords: () => transitions.size * TRANSITION_WORDS,
  };
}

function quote(text: string): string {
  if (text.length <= SHOWN_CHARACTERS_MAX) return JSON.stringify(text);
  return `${text.length} characters ending in ${JSON.stringify(text.slice(-SHOWN_CHARACTERS_MAX))}`;
}

function describe(call: AppendCall): string {
  return call.f === "get" ? `get -> ${quote(call.value)}` : `${call.f} ${quote(call.value)}`;
}

function stringAfter(calls: readonly AppendCall[]): string {
  let value = "";
  for (const call of calls) {
    if (call.f === "put") value = call.value;
    else if (call.f === "append") value += call.value;
  }
  return value;
}

/** Models one string per key, initially empty, with get, put and append. */
export const appendModel: Model<AppendCall> = {
  name: "append",
  partition: (call) => call.key,
  prune,
  compile,
  readsOnly: ({ f }) => f === "get",
  describe,
  describeStateAfter: (calls) => quote(stringAfter(calls)),
  mismatch: (before, { value }) => describeMismatch([stringAfter(before)], value),
  observes: ({ f }) => f === "get",
};
