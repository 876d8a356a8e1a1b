import { ILLEGAL, type Machine } from "./model.ts";
import { type Ordering, UnorderedStates } from "./state-groups.ts";
import { Vocabulary } from "./vocabulary.ts";

/** The behaviour of an object, with states encoded as strings. Equal states must have equal strings. */
export interface Behaviour<Call> {
  /** The state before any operation. */
  readonly initial: string;
  /** The state after the call, or undefined if its result is impossible in this state. */
  step(state: string, call: Call): string | undefined;
  /** Present if the strings also tell the order of entries, which may not matter. */
  readonly ordering?: Ordering<Call>;
}

/** Characters in a 32-bit word: V8 stores most texts with one byte per character, and some with two. */
const CHARACTERS_PER_WORD = 2;

/** Memory for a state besides its text, in 32-bit words: entries in a map and a list. */
const STATE_WORDS = 32;

/** Memory for a cached step, in 32-bit words: an entry in a map that may just have grown. */
const STEP_WORDS = 24;

/** Maximum number of cached transitions, just below the size limit of a Map. */
const STEPS_MAX = 2 ** 24 - 2 ** 20;

const UNCLASSIFIED = -1;

/** Builds a Machine for the calls of one partition, and caches its transitions. */
export function machineOf<Call>(
  behaviour: Behaviour<Call>,
  calls: readonly Call[],
  readsOnly: (call: Call) => boolean,
): Machine {
  const states = new Vocabulary();
  let words = 0;
  const numberOf = (text: string): number => {
    const { size } = states;
    const state = states.numberOf(text);
    if (state === size) words += STATE_WORDS + text.length / CHARACTERS_PER_WORD;
    return state;
  };

  // Equal calls are in one class, which is numbered like one of them.
  const classes = new Map<string, number>();
  const classOfOp = new Int32Array(calls.length).fill(UNCLASSIFIED);
  const classOf = (op: number): number => {
    if (classOfOp[op] === UNCLASSIFIED) {
      const text = JSON.stringify(calls[op]);
      const known = classes.get(text);
      if (known === undefined) classes.set(text, op);
      classOfOp[op] = known ?? op;
    }
    return classOfOp[op] ?? op;
  };

  const transitions = new Map<number, number>();
  const groups = behaviour.ordering && new UnorderedStates(behaviour.ordering, calls, states, transitions);
  const readOnly = calls.map(readsOnly);
  return {
    initial: numberOf(behaviour.initial),
    unobserved: ILLEGAL,
    groups,
    step: (state, op) => {
      const name = state * calls.length + classOf(op);
      let next = transitions.get(name);
      if (next === undefined) {
        const call = calls[op];
        const before = states.textOf(state);
        const after = call === undefined ? undefined : behaviour.step(before, call);
        next = after === undefined ? ILLEGAL : after === before ? state : numberOf(after);
        transitions.set(name, next);
        words += transitions.size < STEPS_MAX ? STEP_WORDS : Number.POSITIVE_INFINITY;
      }
      return next;
    },
    readOnly: (op) => readOnly[op] === true,
    classOf,
    memoryWords: () => words + (groups?.words ?? 0),
  };
}
