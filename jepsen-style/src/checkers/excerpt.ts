import type { Model, Operation } from "../models/model.ts";
import type { Refutation } from "./linearizability.ts";
import type { StuckOrder } from "./stuck-orders.ts";

/** How many operations an excerpt shows from the end of the longest order. */
const ORDERED = { min: 4, max: 7 } as const;

/** The most operations that it shows of those that overlap the blocked one and are not in that order. */
const UNORDERED_MAX = 4;

/** The place at which the longest valid order of an illegal history ends. */
export interface Excerpt<Call> {
  /** The number of operations in the order before those shown. */
  readonly earlier: number;
  /** A description of the state after them. */
  readonly state: string;
  /** The number of operations with an unknown outcome that were invoked before `blocked` completed. */
  readonly unknown: number;
  /** The operations to show, in invocation order. */
  readonly shown: readonly Operation<Call>[];
  /** The end of the order. */
  readonly order: StuckOrder<Call>;
  /** The operation that cannot follow it. */
  readonly blocked: Operation<Call>;
}

/**
 * Selects the operations around the blocked one. Returns undefined if the refutation has no longest order.
 */
export function excerptOf<Call>(model: Model<Call>, refutation: Refutation<Call>): Excerpt<Call> | undefined {
  const { operations, longestPrefix, blocked, state, mismatch } = refutation;
  if (blocked === undefined) return undefined;
  const { invokedAt: start, completedAt: end = start } = blocked;
  const overlaps = ({ invokedAt, completedAt }: Operation<Call>): boolean =>
    completedAt !== undefined && invokedAt < end && start < completedAt;
  const tail = longestPrefix.slice(-ORDERED.max);
  const machine = model.compile(tail);
  // Go back far enough to show what overlaps, and what last changed the state before that.
  const first = tail.findLastIndex((_, at) => !machine.readOnly(at) && !tail.slice(0, at + 1).some(overlaps));
  const order = tail.slice(Math.max(0, Math.min(first, tail.length - ORDERED.min)));
  const earlier = longestPrefix.slice(0, longestPrefix.length - order.length);
  const ordered = new Set(longestPrefix);
  const others = operations.filter((one) => one !== blocked && overlaps(one) && !ordered.has(one));
  return {
    earlier: earlier.length,
    state: model.describeStateAfter(earlier.map(({ call }) => call)),
    unknown: operations.filter(({ invokedAt, completedAt }) => completedAt === undefined && invokedAt < end)
      .length,
    shown: [...new Set([...order, ...others.slice(0, UNORDERED_MAX), blocked])].sort(
      (a, b) => a.invokedAt - b.invokedAt,
    ),
    order: { order, state, blocked: [blocked], reasons: mismatch === undefined ? [] : [mismatch] },
    blocked,
  };
}
