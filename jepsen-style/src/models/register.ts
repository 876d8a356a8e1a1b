import { decideRegister } from "./distinct-register.ts";
import { ILLEGAL, type Machine, type Model, type Operation } from "./model.ts";
import { Vocabulary } from "./vocabulary.ts";

/**
 * A call on a register. Values are compared by their text: a caller with typed values passes canonical JSON,
 * in which the register's first value is `null`.
 */
export type RegisterCall =
  | { readonly f: "read"; readonly key: string; readonly value: string }
  | { readonly f: "write"; readonly key: string; readonly value: string }
  | {
      readonly f: "cas";
      readonly key: string;
      readonly from: string;
      readonly to: string;
      /** Whether the comparison held; undefined when the outcome is unknown. */
      readonly succeeded: boolean | undefined;
    };

/** The text of a register's value before the first write. */
export const REGISTER_INITIAL = "null";

const UNOBSERVED = 0;

type Step =
  | { readonly kind: "expect"; readonly value: number }
  | { readonly kind: "differ"; readonly value: number }
  | { readonly kind: "set"; readonly value: number }
  | { readonly kind: "exchange"; readonly from: number; readonly to: number };

function observedValues(operations: readonly Operation<RegisterCall>[]): Set<string> {
  const observed = new Set<string>();
  for (const { call } of operations) {
    if (call.f === "read") observed.add(call.value);
    if (call.f === "cas") observed.add(call.from);
  }
  return observed;
}

/**
 * Maximum number of pruning passes. Each pass may let the next one remove more operations, but a few are
 * usually enough.
 */
const PRUNING_PASSES_MAX = 8;

/**
 * Two kinds of operation are left out.
 *
 * Indeterminate reads: they promise nothing and change nothing.
 *
 * An indeterminate write, or compare-and-swap, that sets a value v that nobody observed: no read returned v,
 * no compare-and-swap compares with v, and no compare-and-swap whose comparison was false completed after the
 * operation was invoked. Suppose the history is linearizable with it in effect. Up to the next operation that
 * sets the register, its successors find v there. None of them is a read (it would have returned v), a
 * compare-and-swap that succeeded or is indeterminate and takes effect (it would compare with v), or one that
 * failed (excluded). So nothing at all observes the register before it is set again, and the same order
 * without the operation is legal too. The converse is trivial: an indeterminate operation need not happen. A
 * failed comparison matters since v could be what made it fail.
 *
 * A compare-and-swap that is left out no longer compares with anything, so another pass may leave out more.
 */
function prune(operations: readonly Operation<RegisterCall>[]): Operation<RegisterCall>[] {
  if (operations.every(({ completedAt }) => completedAt !== undefined)) return [...operations];
  let lastFailedComparison = Number.NEGATIVE_INFINITY;
  for (const { call, completedAt } of operations) {
    if (call.f === "cas" && call.succeeded === false && completedAt !== undefined) {
      lastFailedComparison = Math.max(lastFailedComparison, completedAt);
    }
  }
  let left = operations.filter(({ call, completedAt }) => completedAt !== undefined || call.f !== "read");
  for (let pass = 0; pass < PRUNING_PASSES_MAX; pass++) {
    const observed = observedValues(left);
    const relevant = left.filter(({ call, completedAt, invokedAt }) => {
      if (completedAt !== undefined || call.f === "read") return true;
      return observed.has(call.f === "cas" ? call.to : call.value) || invokedAt < lastFailedComparison;
    });
    if (relevant.length === left.length) break;
    left = relevant;
  }
  return left;
}

function compile(operations: readonly Operation<RegisterCall>[], initial: string): Machine {
  // All unobserved values share one state, because they behave identically: reads and successful comparisons
  // are illegal, failed comparisons are legal, and a write leads to the same state.
  const states = new Map<string, number>();
  for (const value of observedValues(operations)) states.set(value, UNOBSERVED + 1 + states.size);
  const stateOf = (value: string): number => states.get(value) ?? UNOBSERVED;

  const steps = operations.map(({ call }) => stepOf(call, stateOf));
  const classes = new Vocabulary();

  return {
    initial: stateOf(initial),
    unobserved: UNOBSERVED,
    step: (state, op) => {
      const step = steps[op];
      if (step === undefined) return ILLEGAL;
      switch (step.kind) {
        case "expect":
          return state === step.value ? state : ILLEGAL;
        case "differ":
          return state === step.value ? ILLEGAL : state;
        case "set":
          return step.value;
        case "exchange":
          return state === step.from ? step.to : ILLEGAL;
      }
    },
    readOnly: (op) => steps[op]?.kind === "expect" || steps[op]?.kind === "differ",
    classOf: (op) => classes.numberOf(JSON.stringify(steps[op])),
    // There are only as many states as values in the operations.
    memoryWords: () => 0,
  };
}

function stepOf(call: RegisterCall, stateOf: (value: string) => number): Step {
  switch (call.f) {
    case "read":
      return { kind: "expect", value: stateOf(call.value) };
    case "write":
      return { kind: "set", value: stateOf(call.value) };
    case "cas":
      // A compare-and-swap with an unknown outcome is modelled as successful, since a failed one has no
      // effect.
      if (call.succeeded === false) return { kind: "differ", value: stateOf(call.from) };
      return { kind: "exchange", from: stateOf(call.from), to: stateOf(call.to) };
  }
}

function describe(call: RegisterCall): string {
  switch (call.f) {
    case "read":
      return `read -> ${call.value}`;
    case "write":
      return `write ${call.value}`;
    case "cas": {
      const outcome = call.succeeded === undefined ? "unknown" : call.succeeded ? "swapped" : "not equal";
      return `cas ${call.from} to ${call.to} -> ${outcome}`;
    }
  }
}

function describeStateAfter(calls: readonly RegisterCall[], initial: string): string {
  let value = initial;
  for (const call of calls) {
    if (call.f === "write") value = call.value;
    // A compare-and-swap with an unknown outcome appears in a linearization only if it succeeded.
    else if (call.f === "cas" && call.succeeded !== false) value = call.to;
  }
  return value;
}

function mismatch(value: string, call: RegisterCall): string {
  if (call.f !== "cas") return `expected ${value}, got ${call.value}`;
  return call.succeeded === false ? "expected swapped, got not equal" : "expected not equal, got swapped";
}

/**
 * Models one register per key, with read, write and compare-and-swap, and the given initial value. With
 * `ignoresNullReads`, a read of null is always legal, as in Knossos, where null means that the result was not
 * recorded.
 */
export function registerModelFrom(initial: string, ignoresNullReads = false): Model<RegisterCall> {
  const isRelevant = (call: RegisterCall): boolean =>
    !ignoresNullReads || call.f !== "read" || call.value !== "null";
  return {
    name: "register",
    partition: (call) => call.key,
    prune: (operations) =>
      prune(ignoresNullReads ? operations.filter(({ call }) => isRelevant(call)) : operations),
    decide: (operations) => decideRegister(operations, initial),
    compile: (operations) => compile(operations, initial),
    readsOnly: (call) => call.f === "read" || (call.f === "cas" && call.succeeded === false),
    describe,
    describeStateAfter: (calls) => describeStateAfter(calls, initial),
    mismatch: (before, call) => mismatch(describeStateAfter(before, initial), call),
    observes: (call) => call.f !== "write" && isRelevant(call),
  };
}

/** Registers that start at {@link REGISTER_INITIAL}. */
export const registerModel: Model<RegisterCall> = registerModelFrom(REGISTER_INITIAL);
