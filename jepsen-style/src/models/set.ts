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
  const seen = new Set(operations.flatMap(({ call }) => (call.f === "read" ? call.elements : [])));
  return operations.filter(
    ({ call, completedAt }) => completedAt !== undefined || call.f !== "add" || seen.has(call.value),
  );
}

function show(elements: readonly string[]): string {
  const more = elements.length - SHOWN_ELEMENTS_MAX;
  const shown = elements.slice(0, SHOWN_ELEMENTS_MAX).join(", ");
  return `{${shown}${more > 0 ? ` and ${more} more` : ""}}`;
}

/** Models one set per key, initially empty, with add, remove, and a read of all elements. */
export const setModel: Model<SetCall> = modelOf<SetCall>({
  name: "set",
  // A state has one bit per element, so that large sets with many states fit into memory.
  behaviour: (calls) => {
    const elements = new Vocabulary();
    for (const call of calls) {
      for (const element of call.f === "read" ? call.elements : [call.value]) elements.numberOf(element);
    }
    const length = Math.ceil(elements.size / BITS);
    const initial = "\0".repeat(length);
    const withBit = (state: string, element: string, present: boolean): string => {
      const number = elements.numberOf(element);
      const at = Math.floor(number / BITS);
      const bit = 1 << (number % BITS);
      const word = state.charCodeAt(at);
      const changed = String.fromCharCode(present ? word | bit : word & ~bit);
      return state.slice(0, at) + changed + state.slice(at + 1);
    };
    const stateOf = (read: readonly string[]): string => {
      const words = new Uint16Array(length);
      for (const element of read) {
        const number = elements.numberOf(element);
        const at = Math.floor(number / BITS);
        words[at] = (words[at] ?? 0) | (1 << (number % BITS));
      }
      return Array.from(words, (word) => String.fromCharCode(word)).join("");
    };
    const read = new Map(
      calls.flatMap((call) =>
        // A set cannot contain an element twice.
        call.f === "read" && new Set(call.elements).size === call.elements.length
          ? [[call, stateOf(call.elements)] as const]
          : [],
      ),
    );
    return {
      initial,
      step: (state, call) => {
        if (call.f !== "read") return withBit(state, call.value, call.f === "add");
        return read.get(call) === state ? state : undefined;
      },
    };
  },
  readsOnly: ({ f }) => f === "read",
  describe: (call) => (call.f === "read" ? `read -> ${show(call.elements)}` : `${call.f} ${call.value}`),
  describeStateAfter: (calls) => {
    const elements = new Set<string>();
    for (const call of calls) {
      if (call.f === "add") elements.add(call.value);
      else if (call.f === "remove") elements.delete(call.value);
    }
    return show([...elements]);
  },
  prune,
  parts: {
    of: (call) => (call.f === "read" ? call.elements : [call.value]),
    without: (call, left) => {
      if (call.f === "read")
        return { ...call, elements: call.elements.filter((element) => !left.has(element)) };
      return left.has(call.value) ? undefined : call;
    },
  },
});
