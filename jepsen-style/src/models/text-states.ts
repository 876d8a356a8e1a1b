import { ILLEGAL, type Machine } from "./model.js";

/** The transitions of one partition, with states encoded as strings. Equal states must have equal strings. */
export interface TextStates {
  /** The state before any operation. */
  readonly initial: string;
  /** The state after operation `op`, or undefined if its result is impossible. */
  step(state: string, op: number): string | undefined;
  /** Whether `op` never changes the state. */
  readOnly(op: number): boolean;
  /**
   * Returns a string that is equal for two operations exactly if they have the same effect in every state.
   */
  actionOf(op: number): string;
}

/** Characters in a 32-bit word: V8 stores most texts with one byte per character, and some with two. */
const CHARACTERS_PER_WORD = 2;

/** Memory for a state besides its text, in 32-bit words: entries in two maps and a list. */
const STATE_WORDS = 32;

/** Memory for a cached step, in 32-bit words: an entry in a map that may just have grown. */
const STEP_WORDS = 24;

/** Maximum number of cached transitions, just below the size limit of a Map. */
const STEPS_MAX = 2 ** 24 - 2 ** 20;

/** Builds a Machine from string-encoded states, and caches its transitions. */
export function machineOf(states: TextStates, operations: number): Machine {
  const texts: string[] = [];
  const numbers = new Map<string, number>();
  let words = 0;
  const numberOf = (text: string): number => {
    let state = numbers.get(text);
    if (state === undefined) {
      state = texts.length;
      numbers.set(text, state);
      texts.push(text);
      words += STATE_WORDS + text.length / CHARACTERS_PER_WORD;
    }
    return state;
  };

  const classes = new Map<string, number>();
  const classOfOp = Int32Array.from({ length: operations }, (_, op) => {
    const action = states.actionOf(op);
    const known = classes.get(action);
    if (known !== undefined) return known;
    classes.set(action, classes.size);
    return classes.size - 1;
  });
  const steps = new Map<number, number>();

  return {
    initial: numberOf(states.initial),
    unobserved: ILLEGAL,
    step: (state, op) => {
      const name = state * classes.size + (classOfOp[op] ?? 0);
      let next = steps.get(name);
      if (next === undefined) {
        const after = states.step(texts[state] ?? "", op);
        next = after === undefined ? ILLEGAL : numberOf(after);
        steps.set(name, next);
        words += steps.size < STEPS_MAX ? STEP_WORDS : Number.POSITIVE_INFINITY;
      }
      return next;
    },
    readOnly: (op) => states.readOnly(op),
    classOf: (op) => classOfOp[op] ?? 0,
    memoryWords: () => words,
  };
}
