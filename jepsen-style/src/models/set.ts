import { analyseSet } from "./distinct-set.js";
import type { Model, Operation } from "./model.js";
import { modelOf } from "./object.js";
import { Vocabulary } from "./vocabulary.js";

/** A call on a set. Elements are compared by their texts. */
export type SetCall =
  | { readonly f: "add" | "remove"; readonly key: string; readonly value: string }
  /** All elements, in any order. */
  | { readonly f: "read"; readonly key: string; readonly elements: readonly string[] };

/** A state is a bit set stored in a string, with this many bits per character. */
const BITS = 16;

/** How many elements of a set an explanation shows. */
const SHOWN_ELEMENTS_MAX = 20;

/**
 * Drops indeterminate adds of elements that no read returned. If such an add took effect, no read can have
 * occurred before the element's removal, and other adds and removals are legal either way.
 */
function prune(operations: readonly Operation<SetCall>[]): Operation<SetCall>[] {
  const unseen = new Set<string>();
  for (const { call, completedAt } of operations) {
    if (call.f === "add" && completedAt === undefined) unseen.add(call.value);
  }
  for (const { call } of operations) {
    if (call.f === "read" && unseen.size > 0) for (const element of call.elements) unseen.delete(element);
  }
  return operations.filter(
    ({ call, completedAt }) => completedAt !== undefined || call.f !== "add" || !unseen.has(call.value),
  );
}

function show(elements: readonly string[]): string {
  const more = elements.length - SHOWN_ELEMENTS_MAX;
  const shown = elements.slice(0, SHOWN_ELEMENTS_MAX).join(", ");
  return `{${shown}${more > 0 ? ` and ${more} more` : ""}}`;
}

function elementsAfter(calls: readonly SetCall[]): Set<string> {
  const elements = new Set<string>();
  for (const call of calls) {
    if (call.f === "add") elements.add(call.value);
    else if (call.f === "remove") elements.delete(call.value);
  }
  return elements;
}

function mismatch(before: readonly SetCall[], call: SetCall): string {
  const missing = elementsAfter(before);
  const extra = call.f === "read" ? call.elements.filter((element) => !missing.delete(element)) : [];
  const differences = [
    ...(missing.size > 0 ? [`without ${show([...missing])}`] : []),
    ...(extra.length > 0 ? [`with an extra ${show(extra)}`] : []),
  ];
  return `expected that set, got one ${differences.join(" and ")}`;
}

/** Models one set per key, initially empty, with add, remove, and a read of all elements. */
export const setModel: Model<SetCall> = modelOf<SetCall>({
  name: "set",
  // A state has one bit per element, so that large sets with many states fit into memory.
  behaviour: (calls) => {
    const elements = new Vocabulary();
    for (const call of calls) if (call.f !== "read") elements.numberOf(call.value);
    const { size } = elements;
    const length = Math.ceil(size / BITS);
    const initial = "\0".repeat(length);
    const withBit = (state: string, element: string, present: boolean): string => {
      const number = elements.numberOf(element);
      const at = Math.floor(number / BITS);
      const bit = 1 << (number % BITS);
      const word = state.charCodeAt(at);
      const changed = String.fromCharCode(present ? word | bit : word & ~bit);
      return state.slice(0, at) + changed + state.slice(at + 1);
    };
    /** Returns undefined for a read that contains an element twice, or one that no call adds. */
    const stateOf = (read: readonly string[]): string | undefined => {
      const numbers = new Set(read.map((element) => elements.numberOf(element)));
      const words = new Uint16Array(length);
      for (const number of numbers) {
        if (number >= size || numbers.size < read.length) return undefined;
        const at = Math.floor(number / BITS);
        words[at] = (words[at] ?? 0) | (1 << (number % BITS));
      }
      return Array.from(words, (word) => String.fromCharCode(word)).join("");
    };
    // A search that only explains a verdict may never reach most reads.
    const read = new Map<SetCall, string | undefined>();
    return {
      initial,
      step: (state, call) => {
        if (call.f !== "read") return withBit(state, call.value, call.f === "add");
        if (!read.has(call)) read.set(call, stateOf(call.elements));
        return read.get(call) === state ? state : undefined;
      },
    };
  },
  readsOnly: ({ f }) => f === "read",
  describe: (call) => (call.f === "read" ? `read -> ${show(call.elements)}` : `${call.f} ${call.value}`),
  describeStateAfter: (calls) => show([...elementsAfter(calls)]),
  mismatch,
  observes: ({ f }) => f === "read",
  prune,
  decide: (operations) => {
    const { kind } = analyseSet(operations);
    return kind === "undecided" ? undefined : kind === "legal";
  },
  parts: {
    of: (call) => (call.f === "read" ? call.elements : [call.value]),
    without: (call, left) => {
      if (call.f === "read")
        return { ...call, elements: call.elements.filter((element) => !left.has(element)) };
      return left.has(call.value) ? undefined : call;
    },
    suspects: (operations) => {
      const analysis = analyseSet(operations);
      return analysis.kind === "illegal" ? analysis.elements : [];
    },
  },
});
