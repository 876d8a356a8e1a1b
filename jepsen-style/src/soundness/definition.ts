import type { Operation } from "../models/model.ts";
import { type ObjectReference, stateAfter } from "./reference.ts";

/**
 * Checks linearizability by brute force, trying every order of every subset. Serves as the reference for the
 * real search, on single-object histories of up to about eight operations.
 */
export function isLinearizableByDefinition<Call extends { readonly f: string }>(
  reference: ObjectReference<Call>,
  operations: readonly Operation<Call>[],
): boolean {
  const remaining = operations.filter(
    ({ call, completedAt }) => completedAt !== undefined || !reference.silent.includes(call.f),
  );
  const place = (state: string, left: readonly Operation<Call>[]): boolean => {
    if (left.every(({ completedAt }) => completedAt === undefined)) return true;
    return left.some((candidate) => {
      const comesTooEarly = left.some(
        ({ completedAt }) => completedAt !== undefined && completedAt < candidate.invokedAt,
      );
      if (comesTooEarly) return false;
      const after = stateAfter(reference, state, candidate.call);
      return (
        after !== undefined &&
        place(
          after,
          left.filter((other) => other !== candidate),
        )
      );
    });
  };
  return place(reference.initial, remaining);
}
