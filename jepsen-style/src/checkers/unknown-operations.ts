import { ILLEGAL, type Machine } from "../models/model.ts";

/** What the kinds of unknown operation do in one state. Both arrays are indexed by kind. */
interface Effects {
  /** The next state, or ILLEGAL if the kind is impossible in this state or does not change it. */
  readonly after: number[];
  /** How many kinds are known not to depend on this kind's effect, or DEPENDED_ON. */
  readonly compared: number[];
}

const DEPENDED_ON = -1;

/** Memory for the effects in one state, besides their elements, in 32-bit words. */
const STATE_WORDS = 40;

/** Memory for the effect of one kind in one state, in 32-bit words. */
const EFFECT_WORDS = 6;

/**
 * The operations with an unknown outcome that have been invoked so far. Operations with the same effect in
 * every state are of one kind. They are interchangeable, because each stays available for ever.
 */
export class UnknownOperations {
  /** The operations of each kind in invocation order. Kinds are numbered in the order of first invocation. */
  readonly byKind: number[][] = [];
  /** The number of transitions computed or compared so far. */
  work = 0;
  /** Memory for the cached effects, in 32-bit words. */
  words = 0;
  readonly #machine: Machine;
  readonly #kinds = new Map<number, number[]>();
  readonly #effects = new Map<number, Effects>();

  constructor(machine: Machine) {
    this.#machine = machine;
  }

  /** Makes an operation available. */
  invoke(op: number): void {
    const name = this.#machine.classOf(op);
    const alike = this.#kinds.get(name) ?? [];
    if (alike.push(op) > 1) return;
    this.#kinds.set(name, alike);
    this.byKind.push(alike);
  }

  /** Returns the effect of each kind in a state. */
  effectsIn(state: number): Effects {
    let effects = this.#effects.get(state);
    if (effects === undefined) {
      effects = { after: [], compared: [] };
      this.#effects.set(state, effects);
      this.words += STATE_WORDS;
    }
    for (let kind = effects.after.length; kind < this.byKind.length; kind++) {
      const after = this.#machine.step(state, this.byKind[kind]?.[0] ?? 0);
      effects.after.push(after === state ? ILLEGAL : after);
      effects.compared.push(0);
      this.words += EFFECT_WORDS;
      this.work += 1;
    }
    return effects;
  }

  /** Whether some unknown operation changes the state after `kind` to one that it would not reach without. */
  dependOn({ after, compared }: Effects, kind: number): boolean {
    const first = compared[kind] ?? 0;
    if (first === DEPENDED_ON || first === after.length) return first === DEPENDED_ON;
    const then = this.effectsIn(after[kind] ?? 0).after;
    let other = first;
    while (other < after.length && (then[other] === ILLEGAL || then[other] === after[other])) other++;
    compared[kind] = other < after.length ? DEPENDED_ON : other;
    return other < after.length;
  }
}
