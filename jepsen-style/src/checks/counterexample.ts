import { excerptOf } from "../checkers/excerpt.ts";
import { partsIn } from "../checkers/few-parts.ts";
import type { Refutation } from "../checkers/linearizability.ts";
import { minimise } from "../checkers/minimisation.ts";
import { type StuckOrder, stuckOrders } from "../checkers/stuck-orders.ts";
import type { Origin } from "../history/origin.ts";
import type { Model, Operation } from "../models/model.ts";

/**
 * How long the search for a small counterexample may take, in milliseconds: after that the smallest one so
 * far is used.
 */
const MINIMISATION_MS_MAX = 10_000;

/** The most operations in a counterexample that fits on a screen. */
const OPERATIONS_MAX = 12;

/** An operation in a report. */
export interface ReportedOperation extends Origin {
  /** A description of the call and its result. */
  readonly call: string;
}

/** A small set of operations that cannot be linearized together. */
export interface Counterexample {
  /** Whether calls are shown without irrelevant parts, such as other elements of a set. */
  readonly abridged?: true;
  /**
   * Present if the operations are not a proof by themselves, but the end of the longest valid order and the
   * operations that overlap the one that cannot follow it.
   */
  readonly excerpt?: {
    /** The number of operations in that order before those shown. */
    readonly earlier: number;
    /** The object's state after them. */
    readonly state: string;
    /** The number of operations with an unknown outcome that were invoked early enough to matter. */
    readonly unknown: number;
  };
  /** The operations, in invocation order. */
  readonly operations: readonly (ReportedOperation & {
    /** The position of the operation's start among all starts and ends in the counterexample, from 0. */
    readonly begins: number;
    /** When the operation ended, as a rank like `begins`; absent if unknown or irrelevant. */
    readonly ends?: number;
  })[];
  /**
   * Valid partial orders that cannot be extended, longest first. Operations are given as indexes into
   * `operations`.
   */
  readonly orders: readonly {
    readonly order: readonly number[];
    /** The object's state after the operations of this order. */
    readonly state: string;
    /** The operations that cannot follow this order. */
    readonly blocked: readonly number[];
    /** Why each of them cannot, such as `expected 1, got 2`. */
    readonly reasons?: readonly string[];
  }[];
}

/**
 * Shrinks the operations of an illegal object to a counterexample. If they do not shrink to a screenful, as
 * when any earlier operation may have contributed to the state, it shows an excerpt of the longest order.
 */
export function counterexampleOf<Call>(
  model: Model<Call>,
  refutation: Refutation<Call>,
  originOf: (operation: Operation<Call>) => Origin,
): Counterexample {
  const { operations } = refutation;
  const stopAt = performance.now() + MINIMISATION_MS_MAX;
  const excerpt = excerptOf(model, refutation);
  const minimal = minimise(model, operations, {
    shouldStop: () => performance.now() > stopAt,
    ...(excerpt && { target: { blocked: excerpt.blocked, operationsMax: OPERATIONS_MAX } }),
  });
  if (excerpt !== undefined && minimal.length > OPERATIONS_MAX) {
    const { earlier, state, unknown, shown, order } = excerpt;
    return { excerpt: { earlier, state, unknown }, ...layOut(model, shown, [order], originOf) };
  }
  const smallest = inTime(minimal, operations).sort((a, b) => a.invokedAt - b.invokedAt);
  const isAbridged = partsIn(model, smallest).size < partsIn(model, operations).size;
  return {
    ...(isAbridged ? { abridged: true } : {}),
    ...layOut(model, smallest, stuckOrders(model, smallest), originOf),
  };
}

function layOut<Call>(
  model: Model<Call>,
  shown: readonly Operation<Call>[],
  orders: readonly StuckOrder<Call>[],
  originOf: (operation: Operation<Call>) => Origin,
): Counterexample {
  const times = shown.flatMap(({ invokedAt, completedAt }) => [invokedAt, completedAt ?? invokedAt]);
  const ranks = new Map([...new Set(times)].sort((a, b) => a - b).map((time, rank) => [time, rank]));
  const place = new Map(shown.map((operation, at) => [operation, at]));
  const placesOf = (some: readonly Operation<Call>[]): number[] => some.map((one) => place.get(one) ?? 0);
  return {
    operations: shown.map((one) => ({
      call: model.describe(one.call),
      ...originOf(one),
      begins: ranks.get(one.invokedAt) ?? 0,
      ...(one.completedAt === undefined ? {} : { ends: ranks.get(one.completedAt) ?? 0 }),
    })),
    orders: orders.map(({ order, state, blocked, reasons }) => ({
      order: placesOf(order),
      state,
      blocked: placesOf(blocked),
      reasons,
    })),
  };
}

/**
 * Restores the completion times that minimisation dropped, for operations that ended before the last one.
 * Otherwise their bars in the timeline would look too long.
 */
function inTime<Call>(some: readonly Operation<Call>[], all: readonly Operation<Call>[]): Operation<Call>[] {
  const last = some.reduce((latest, { completedAt = 0 }) => Math.max(latest, completedAt), 0);
  const ends = new Map(all.map(({ id, completedAt }) => [id, completedAt]));
  return some.map((one) => {
    const completedAt = one.completedAt ?? ends.get(one.id);
    return completedAt === undefined || completedAt > last ? one : { ...one, completedAt };
  });
}
