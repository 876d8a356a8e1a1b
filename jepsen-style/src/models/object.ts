import type { Model, Operation, Parts } from "./model.ts";
import { type Behaviour, machineOf } from "./text-states.ts";

/** Defines a kind of object, for both the search and the reports. */
export interface ObjectKind<Call> {
  /** The name by which users select the model. */
  readonly name: string;
  /**
   * Creates the object's behaviour for one partition. It receives all calls, so that it can assign numbers to
   * their values.
   */
  behaviour(calls: readonly Call[]): Behaviour<Call>;
  /** Whether the call never changes the state. */
  readsOnly(call: Call): boolean;
  /** Formats a call for display. */
  describe(call: Call): string;
  /** Describes the state after applying these calls in order. */
  describeStateAfter(calls: readonly Call[]): string;
  readonly mismatch: Model<Call>["mismatch"];
  readonly observes?: Model<Call>["observes"];
  /** Drops indeterminate mutations that cannot affect the verdict. If omitted, all are kept. */
  prune?(operations: readonly Operation<Call>[]): Operation<Call>[];
  readonly decide?: Model<Call>["decide"];
  readonly parts?: Parts<Call>;
}

/**
 * Builds the model for a kind of object. Reads with an unknown outcome are dropped, since they neither
 * constrain nor change the state.
 */
export function modelOf<Call extends { readonly key: string }>(kind: ObjectKind<Call>): Model<Call> {
  return {
    name: kind.name,
    partition: ({ key }) => key,
    prune: (operations) => {
      const relevant = operations.filter(
        ({ call, completedAt }) => completedAt !== undefined || !kind.readsOnly(call),
      );
      return kind.prune?.(relevant) ?? relevant;
    },
    compile: (operations) => {
      const calls = operations.map(({ call }) => call);
      return machineOf(kind.behaviour(calls), calls, (call) => kind.readsOnly(call));
    },
    readsOnly: (call) => kind.readsOnly(call),
    decide: kind.decide,
    parts: kind.parts,
    mismatch: kind.mismatch,
    observes: kind.observes,
    describe: (call) => kind.describe(call),
    describeStateAfter: (calls) => kind.describeStateAfter(calls),
  };
}
