import { minimise } from "../checkers/minimisation.js";
import { stuckOrders } from "../checkers/stuck-orders.js";
import type { Origin } from "../history/operations.js";
import type { Model, Operation } from "../models/model.js";

/**
 * How long the search for a small counterexample may take, in milliseconds: after that the smallest one so
 * far is used.
 */
const MINIMISATION_MS_MAX = 10_000;

/** An operation in a report. */
export interface ReportedOperation {
  /** A description of the call and its result. */
  readonly call: string;
  readonly process: number | string;
  /** The line of its invocation. */
  readonly invokeLine: number;
  /** The line of its completion; absent when its outcome is unknown. */
  readonly completionLine?: number;
}

/** A small set of operations that cannot be linearized together. */
export interface Counterexample {
  /** Whether calls are shown without irrelevant parts, such as other elements of a set. */
  readonly abridged?: true;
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
  }[];
}

/** Describes an operation for a report, with its line numbers in the file. */
export function reportOperation<Call>(
  model: Model<Call>,
  { call }: Operation<Call>,
  origin: Origin,
): ReportedOperation {
  const { completionLine, ...place } = origin;
  return {
    call: model.describe(call),
    ...place,
    ...(completionLine === undefined ? {} : { completionLine }),
  };
}

/** Shrinks the operations of an illegal object to a counterexample. */
export function counterexampleOf<Call>(
  model: Model<Call>,
  operations: readonly Operation<Call>[],
  originOf: (operation: Operation<Call>) => Origin,
): Counterexample {
  const stopAt = performance.now() + MINIMISATION_MS_MAX;
  const smallest = inTime(
    minimise(model, operations, { shouldStop: () => performance.now() > stopAt }),
    operations,
  );
  smallest.sort((a, b) => a.invokedAt - b.invokedAt);
  const times = smallest.flatMap(({ invokedAt, completedAt }) => [invokedAt, completedAt ?? invokedAt]);
  const ranks = new Map([...new Set(times)].sort((a, b) => a - b).map((time, rank) => [time, rank]));
  const place = new Map(smallest.map((operation, at) => [operation, at]));
  const placesOf = (some: readonly Operation<Call>[]): number[] => some.map((one) => place.get(one) ?? 0);
  const { parts } = model;
  const partsOf = (some: readonly Operation<Call>[]): number =>
    new Set(some.flatMap(({ call }) => parts?.of(call) ?? [])).size;
  return {
    ...(partsOf(smallest) < partsOf(operations) ? { abridged: true } : {}),
    operations: smallest.map((one) => ({
      ...reportOperation(model, one, originOf(one)),
      begins: ranks.get(one.invokedAt) ?? 0,
      ...(one.completedAt === undefined ? {} : { ends: ranks.get(one.completedAt) ?? 0 }),
    })),
    orders: stuckOrders(model, smallest).map(({ order, state, blocked }) => ({
      order: placesOf(order),
      state,
      blocked: placesOf(blocked),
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

/** Maximum length of a call's description in a drawing. */
const CALL_CHARACTERS_MAX = 50;

/** Maximum number of operations in a text drawing. The last ones are shown. */
const OPERATIONS_DRAWN_MAX = 30;

/** Maximum width of the timeline, in columns. */
const COLUMNS_MAX = 80;

/** Maximum number of operations shown from the end of an order. */
const ORDER_SHOWN_MAX = 12;

/** Formats operation indexes as one-based numbers. */
export function numbersOf(places: readonly number[]): string {
  const told = places.slice(-ORDER_SHOWN_MAX).map((at) => `${at + 1}`);
  return `${told.length < places.length ? `${places.length - told.length} others, ` : ""}${told.join(", ")}`;
}

/** The note shown in text and HTML reports when calls are abridged. */
export const ABRIDGED = "irrelevant details of the calls are omitted";

/**
 * Renders a counterexample as text, showing when each operation ran and where each attempted linearization
 * fails.
 */
export function drawCounterexample({ abridged, operations, orders }: Counterexample, of: number): string[] {
  const drawn = operations.slice(-OPERATIONS_DRAWN_MAX);
  const hidden = operations.length - drawn.length;
  const calls = drawn.map(({ call }, at) => `${hidden + at + 1}. ${shorten(call)}`);
  const width = Math.max(...calls.map(({ length }) => length));
  const start = drawn[0]?.begins ?? 0;
  const end = Math.max(...drawn.map(({ begins, ends }) => ends ?? begins)) + 1;
  const scale = Math.min(2, COLUMNS_MAX / (end - start));
  const column = (time: number): number => Math.floor(scale * (time - start));
  return [
    `  ${operations.length} of ${of} operations show the violation; time runs to the right${abridged ? `, and ${ABRIDGED}` : ""}:`,
    ...(hidden > 0 ? [`    ${hidden} earlier operations omitted`] : []),
    ...drawn.map(({ begins, ends, process, invokeLine, completionLine }, at) => {
      const bar =
        ends === undefined
          ? `|${"-".repeat(column(end) - column(begins))}..`
          : `|${"-".repeat(Math.max(0, column(ends) - column(begins) - 1))}|`;
      const lines =
        completionLine === undefined
          ? `line ${invokeLine}, outcome unknown`
          : `lines ${invokeLine}-${completionLine}`;
      const timeline = `${" ".repeat(column(begins))}${bar}`.padEnd(column(end) + 4);
      return `    ${(calls[at] ?? "").padEnd(width)}  ${timeline}  process ${process}, ${lines}`;
    }),
    ...(orders.length === 0 ? [] : ["  no order of these operations is valid:"]),
    ...orders.map(({ order, state, blocked }) => {
      const after = order.length === 0 ? "at first" : `after ${numbersOf(order)}`;
      return `    ${after} the state is ${shorten(state)}: ${numbersOf(blocked)} cannot come next`;
    }),
  ];
}

function shorten(text: string): string {
  return text.length <= CALL_CHARACTERS_MAX ? text : `${text.slice(0, CALL_CHARACTERS_MAX - 3)}...`;
}
