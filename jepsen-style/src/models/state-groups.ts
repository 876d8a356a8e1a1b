import type { StateGroups } from "./model.ts";
import type { Vocabulary } from "./vocabulary.ts";

/** How a model's states can be equal apart from the order of their entries. */
export interface Ordering<Call> {
  /** The number of states that are told apart even so, which spares a short history the work of grouping. */
  readonly exactStates: number;
  /** Returns a string that is equal for states that differ only in that order. */
  unordered(state: string): string;
  /** False only if the call has the same result in every order of the entries. */
  mayMatter(state: string, call: Call): boolean;
}

/** Memory for a group besides its text, in 32-bit words: an entry in a map. */
const GROUP_WORDS = 16;

/** The work of testing one transition, in steps of a search. */
const TEST_STEPS = 8;

/** Groups the states that differ only in the order of their entries, until that order may matter. */
export class UnorderedStates<Call> implements StateGroups {
  /** The memory in use, in 32-bit words. */
  words = 0;
  readonly #ordering: Ordering<Call>;
  readonly #calls: readonly Call[];
  readonly #states: Vocabulary;
  /** The transitions computed so far, by state times the number of calls, plus operation. */
  readonly #transitions: ReadonlyMap<number, number>;
  /** A group is numbered like its first state. */
  readonly #byText = new Map<string, number>();
  readonly #byState = new Map<number, number>();
  #tests: Generator<boolean> | undefined;
  #isDissolved = false;

  constructor(
    ordering: Ordering<Call>,
    calls: readonly Call[],
    states: Vocabulary,
    transitions: ReadonlyMap<number, number>,
  ) {
    this.#ordering = ordering;
    this.#calls = calls;
    this.#states = states;
    this.#transitions = transitions;
  }

  of(state: number): number {
    if (this.#isDissolved || state < this.#ordering.exactStates) return state;
    let group = this.#byState.get(state);
    if (group === undefined) {
      const text = this.#ordering.unordered(this.#states.textOf(state));
      group = this.#byText.get(text) ?? state;
      this.#byText.set(text, group);
      this.#byState.set(state, group);
      this.words += GROUP_WORDS + (group === state ? GROUP_WORDS + text.length / 2 : 0);
    }
    return group;
  }

  test(steps: number): ReturnType<StateGroups["test"]> {
    if (this.#isDissolved || this.#byText.size === this.#byState.size) return "held";
    this.#tests ??= this.#testAll();
    for (let left = steps; left > 0; left -= TEST_STEPS) {
      const { done, value: matters } = this.#tests.next();
      if (done) return "held";
      this.#isDissolved = matters;
      if (matters) return "dissolved";
    }
    return "open";
  }

  /** A skipped state may have led to orders that were never reached, so every transition is in doubt. */
  *#testAll(): Generator<boolean> {
    // The latest transitions are nearest to the failure.
    for (const name of [...this.#transitions.keys()].reverse()) {
      const state = Math.floor(name / this.#calls.length);
      const call = this.#calls[name % this.#calls.length];
      if (call !== undefined) yield this.#ordering.mayMatter(this.#states.textOf(state), call);
    }
  }
}
