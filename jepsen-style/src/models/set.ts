import { analyseSet } from "./distinct-set.ts";
import type { Model, Operation } from "./model.ts";
import { modelOf } from "./object.ts";
import { wrongElements } from "./set-damage.ts";
import { numberAt, symbol, Vocabulary } from "./vocabulary.ts";

/** A call on a set. Elements are compared by their texts. */
export type SetCall =
  | { readonly f: "add" | "remove"; readonly key: string; readonly value: string }
  /** All elements, in any order. */
  | { readonly f: "read"; readonly key: string; readonly elements: readonly string[] };

/**
 * A state is a sparse bit set in a string: for each word that is not zero, a symbol for its index and a
 * character with this many bits. Large sets stay compact, and elements that were removed take no room.
 */
const BITS = 16;
const WORD_LENGTH = Vocabulary.SYMBOL_LENGTH + 1;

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

function withBit(state: string, number: number, isPresent: boolean): string {
  const index = Math.floor(number / BITS);
  const bit = 1 << (number % BITS);
  // Most changes concern recent elements, which come last.
  let at = state.length;
  while (at > 0 && numberAt(state, at - WORD_LENGTH) >= index) at -= WORD_LENGTH;
  const hasWord = at < state.length && numberAt(state, at) === index;
  const word = hasWord ? state.charCodeAt(at + Vocabulary.SYMBOL_LENGTH) : 0;
  const changed = wordText(index, isPresent ? word | bit : word & ~bit);
  return state.slice(0, at) + changed + state.slice(hasWord ? at + WORD_LENGTH : at);
}

/** Returns undefined for a read that contains an element twice. */
function stateOf(numbers: readonly number[]): string | undefined {
  let [state, index, word] = ["", 0, 0];
  for (const number of Int32Array.from(numbers).sort()) {
    const bit = 1 << (number % BITS);
    if (Math.floor(number / BITS) > index) {
      state += wordText(index, word);
      [index, word] = [Math.floor(number / BITS), 0];
    }
    if ((word & bit) !== 0) return undefined;
    word |= bit;
  }
  return state + wordText(index, word);
}

function wordText(index: number, word: number): string {
  return word === 0 ? "" : symbol(index) + String.fromCharCode(word);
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
  behaviour: () => {
    const elements = new Vocabulary();
    // A search that only explains a verdict may never reach most reads.
    const read = new Map<SetCall, string | undefined>();
    return {
      initial: "",
      step: (state, call) => {
        if (call.f !== "read") return withBit(state, elements.numberOf(call.value), call.f === "add");
        if (!read.has(call))
          read.set(call, stateOf(call.elements.map((element) => elements.numberOf(element))));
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
    wrong: wrongElements,
    suspects: (operations) => {
      const analysis = analyseSet(operations);
      return analysis.kind === "illegal" ? analysis.elements : [];
    },
  },
});
