import type { StateGroups } from "./model.js";
import type { TransitionTable } from "./transition-table.js";
import type { Vocabulary } from "./vocabulary.js";

/** How a model's states can be equal apart from the order of their entries. */
export interface Ordering<Call> {
  /** The number of states that are told apart even so. A short history then depends on no assumption. */
  readonly exactStates: number;
  /** Returns a string that is equal for states that differ only in that order. */
  unordered(state: string): string;
  /** Whether the call has another result in some other order of the state's entries. */
  matters(state: string, call: Call): boolean;
}

/** Memory for a group besides its text, in 32-bit words: an entry in a map. */
const GROUP_WORDS = 16;

/** Groups the states that differ only in the order of their entries, until that order is found to matter. */
export class UnorderedStates<Call> implements StateGroups {
  /** The memory in use, in 32-bit words. */
  words = 0;
  readonly #ordering: Ordering<Call>;
  readonly #calls: readonly Call[];
  readonly #states: Vocabulary;
  readonly #transitions: TransitionTable;
  /** A group is numbered like its first state. */
  readonly #byText = new Map<string, number>();
  readonly #byState = new Map<number, number>();
  #untested: ReturnType<TransitionTable["keys"]> | undefined;
  #isDissolved = false;

  constructor(
    ordering: Ordering<Call>,
    calls: readonly Call[],
    states: Vocabulary,
    transitions: TransitionTable,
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
    // A skipped state may have led to orders that were never reached, so every transition is in doubt.
    this.#untested ??= this.#transitions.keys();
    for (let left = steps; left > 0; left--) {
      const { done, value } = this.#untested.next();
      if (done) return "held";
      const call = this.#calls[value[1]];
      this.#isDissolved = call !== undefined && this.#ordering.matters(this.#states.textOf(value[0]), call);
      if (this.#isDissolved) return "dissolved";
    }
    return "open";
  }
}
