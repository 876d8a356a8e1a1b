import { isDeepStrictEqual } from "node:util";
import type { Model } from "../models/model.ts";
import type { Random } from "../random/seeded-random.ts";

/**
 * A minimal reference implementation of an object, independent of its model. Used to generate histories that
 * are linearizable by construction, and to check histories by brute force.
 */
export interface ObjectReference<Call> {
  /** The state before any call. */
  readonly initial: string;
  /** Functions whose calls have no observable effect when their outcome is unknown. */
  readonly silent: readonly string[];
  /** Generates a random call without a result. If the call is a write, it writes `value`. */
  draw(random: Random, key: string, value: string): Call;
  /**
   * Applies the call, and returns it with its result and the next state. Returns undefined if the call would
   * block.
   */
  apply(state: string, call: Call): { readonly call: Call; readonly state: string } | undefined;
  /**
   * Removes the result from a call whose outcome is unknown. Without this method, the call is recorded
   * unchanged.
   */
  forget?(call: Call): Call;
  /** A call to make once all others have ended, if any. */
  readonly last?: Call;
}

/** A reference implementation, and the model that is tested against it. */
export interface Reference<Call> extends ObjectReference<Call> {
  readonly model: Model<Call>;
}

/** The state after the call, or undefined if its result is impossible. Undefined fields are unknown. */
export function stateAfter<Call extends object>(
  reference: ObjectReference<Call>,
  state: string,
  call: Call,
): string | undefined {
  const applied = reference.apply(state, call);
  if (applied === undefined) return undefined;
  const truth = new Map<string, unknown>(Object.entries(applied.call));
  const agrees = Object.entries(call).every(
    ([name, value]) => value === undefined || isDeepStrictEqual(value, truth.get(name)),
  );
  return agrees ? applied.state : undefined;
}
