import type { Model, Operation } from "../models/model.ts";
import { partsIn, withFewParts, withSuspects } from "./few-parts.ts";
import { quickVerdict } from "./linearizability.ts";

/** How many completions before a violation are tried first as its proof. */
const RECENT_COMPLETIONS = 100;

/** Limits for shrinking a counterexample. */
export interface MinimisationOptions<Call> {
  /** Called between checks; once it returns true the smallest history so far is the result. */
  readonly shouldStop?: () => boolean;
  /**
   * An operation that cannot be explained, and the size of a useful result. If the model cannot leave out
   * enough of what precedes that operation, the history is returned without further checks.
   */
  readonly target?: { readonly blocked: Operation<Call>; readonly operationsMax: number };
}

/**
 * Shrinks an illegal history on one object to a small one that is illegal for the same reason. Operations
 * cannot be left out at will: without a write, a read of its value is illegal, which shows nothing. So each
 * step only relaxes what an order has to satisfy, and would keep a legal history legal:
 *
 * - The history ends earlier. Operations not completed by then have an unknown outcome.
 * - If the object has parts, such as the elements of a set, some of them are left out of all calls.
 * - A read-only operation is left out.
 * - The completion of another operation is forgotten: it may take effect later, or never. If nobody can have
 *   observed it, the model leaves it out.
 *
 * In the end every completion is needed: forgetting one more, or leaving out one more read, would make the
 * history legal or its check too long.
 */
export function minimise<Call>(
  model: Model<Call>,
  operations: readonly Operation<Call>[],
  { shouldStop, target }: MinimisationOptions<Call> = {},
): readonly Operation<Call>[] {
  // A shrunk history that exceeds the step limit is not proved illegal, and is discarded.
  const isIllegal = (candidate: readonly Operation<Call>[]): boolean =>
    quickVerdict(model, candidate) === "illegal";

  let smallest = withSuspects(model, operations, isIllegal);
  if (target !== undefined) {
    // At best, no other completion is needed, and only one part of the object.
    const least = model.prune(endOf(smallest, target.blocked, 1));
    if (least.length > target.operationsMax * Math.max(1, partsIn(model, least).size)) return smallest;
    // Most violations need only the last few completions. Trying those first saves checks of the whole
    // history.
    const recent = model.prune(endOf(smallest, target.blocked, RECENT_COMPLETIONS));
    smallest = [least, recent].find(isIllegal) ?? smallest;
  }
  smallest = earliestEnd(smallest, isIllegal, shouldStop);
  if (model.parts !== undefined) smallest = withFewParts(model, model.parts, smallest, isIllegal, shouldStop);
  const readOnly = new Set<number>();
  const machine = model.compile(smallest);
  for (const [op, { id }] of smallest.entries()) if (machine.readOnly(op)) readOnly.add(id);
  // Remove reads first: the writes that they observed can then be removed too.
  for (const reads of [true, false]) {
    const candidates = smallest.filter(
      ({ id, completedAt }) => completedAt !== undefined && readOnly.has(id) === reads,
    );
    for (let size = candidates.length; size >= 1; size = Math.floor(size / 2)) {
      for (let first = 0; first < candidates.length;) {
        if (shouldStop?.() === true) return model.prune(smallest);
        const chunk = new Set(candidates.slice(first, first + size).map(({ id }) => id));
        const less = smallest.flatMap((one) => {
          if (!chunk.has(one.id)) return [one];
          return reads ? [] : [{ ...one, completedAt: undefined }];
        });
        if (isIllegal(less)) {
          smallest = model.prune(less);
          candidates.splice(first, size);
        } else {
          first += size;
        }
      }
    }
  }
  return model.prune(smallest);
}

/** The history up to the completion of `blocked`, without all but the last `kept` completions. */
function endOf<Call>(
  operations: readonly Operation<Call>[],
  blocked: Operation<Call>,
  kept: number,
): Operation<Call>[] {
  const start = upTo(operations, blocked.completedAt ?? blocked.invokedAt);
  const ends = start.flatMap(({ completedAt }) => completedAt ?? []).sort((a, b) => a - b);
  const from = ends.at(-kept) ?? Number.NEGATIVE_INFINITY;
  return start.map((one) => ((one.completedAt ?? from) < from ? { ...one, completedAt: undefined } : one));
}

/** The history as it was at the time `end`. */
function upTo<Call>(operations: readonly Operation<Call>[], end: number): Operation<Call>[] {
  return operations
    .filter(({ invokedAt }) => invokedAt <= end)
    .map((one) =>
      one.completedAt !== undefined && one.completedAt > end ? { ...one, completedAt: undefined } : one,
    );
}

/** Truncates the history at the first completion that makes it illegal. */
function earliestEnd<Call>(
  operations: readonly Operation<Call>[],
  isIllegal: (candidate: readonly Operation<Call>[]) => boolean,
  shouldStop: (() => boolean) | undefined,
): readonly Operation<Call>[] {
  const ends = operations.flatMap(({ completedAt }) => completedAt ?? []).sort((a, b) => a - b);
  let low = 0;
  let high = ends.length - 1;
  while (low < high) {
    if (shouldStop?.() === true) return upTo(operations, ends[high] ?? 0);
    const middle = (low + high) >>> 1;
    if (isIllegal(upTo(operations, ends[middle] ?? 0))) high = middle;
    else low = middle + 1;
  }
  const earliest = upTo(operations, ends[low] ?? 0);
  // Verify the result: the binary search can be wrong if one of its checks hit the step limit.
  return isIllegal(earliest) ? earliest : operations;
}
