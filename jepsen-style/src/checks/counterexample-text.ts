import { describeOrigin } from "../history/origin.ts";
import type { Counterexample } from "./counterexample.ts";
import { count } from "./report.ts";

/** Maximum length of a call's description in a drawing. */
const CALL_CHARACTERS_MAX = 50;

/** Maximum length of a state or a reason. */
const REASON_CHARACTERS_MAX = 200;

/** Maximum number of operations in a text drawing. The last ones are shown. */
const OPERATIONS_DRAWN_MAX = 12;

/** Maximum width of the timeline, in columns. */
const COLUMNS_MAX = 40;

/** Maximum number of operations shown from the end of an order. */
const ORDER_SHOWN_MAX = 12;

/** Formats operation indexes as one-based numbers. */
function numbersOf(places: readonly number[]): string {
  const shown = places.slice(-ORDER_SHOWN_MAX).map((at) => `${at + 1}`);
  return `${shown.length < places.length ? `${places.length - shown.length} others, ` : ""}${shown.join(", ")}`;
}

/** The note shown in text and HTML reports when calls are abridged. */
export const ABRIDGED = "irrelevant details of the calls are omitted";

/**
 * Renders a counterexample as text, showing when each operation ran and where each attempted linearization
 * fails.
 */
export function drawCounterexample(
  { abridged, excerpt, operations, orders }: Counterexample,
  total: number,
): string[] {
  const drawn = operations.slice(-OPERATIONS_DRAWN_MAX);
  const hidden = operations.length - drawn.length;
  const calls = drawn.map(({ call }, at) => `${hidden + at + 1}. ${shorten(call)}`);
  const width = Math.max(...calls.map(({ length }) => length));
  const start = drawn[0]?.begins ?? 0;
  const end = Math.max(...drawn.map(({ begins, ends }) => ends ?? begins)) + 1;
  const scale = Math.min(2, COLUMNS_MAX / (end - start));
  const column = (time: number): number => Math.floor(scale * (time - start));
  const subject = excerpt ? "surround the first that no order explains" : "show the violation";
  return [
    `  ${operations.length} of ${total} operations ${subject}; time runs to the right${abridged ? `, and ${ABRIDGED}` : ""}:`,
    ...(excerpt && excerpt.earlier > 0 ? [`    ${describeStart(excerpt)}`] : []),
    ...(hidden > 0 ? [`    ${hidden} earlier operations omitted`] : []),
    ...drawn.map((operation, at) => {
      const { begins, ends } = operation;
      const bar =
        ends === undefined
          ? `|${"-".repeat(column(end) - column(begins))}..`
          : `|${"-".repeat(Math.max(0, column(ends) - column(begins) - 1))}|`;
      const timeline = `${" ".repeat(column(begins))}${bar}`.padEnd(column(end) + 4);
      return `    ${(calls[at] ?? "").padEnd(width)}  ${timeline}  ${describeOrigin(operation)}`;
    }),
    ...(orders.length === 0
      ? []
      : [excerpt ? "  the longest valid order ends here:" : "  no order of these operations is valid:"]),
    ...orders.map((order) => `    ${describeOrder(order, excerpt)}`),
    ...(excerpt && excerpt.unknown > 0 ? [`    ${describeUnknown(excerpt)}`] : []),
  ];
}

type Excerpt = NonNullable<Counterexample["excerpt"]>;

/** Describes the state in which an excerpt begins. */
export function describeStart({ earlier, state }: Excerpt): string {
  return `after ${count(earlier, "earlier operation")} the state is ${shorten(state, REASON_CHARACTERS_MAX)}`;
}

/** States that the operations with an unknown outcome were considered. */
export function describeUnknown({ unknown }: Excerpt): string {
  return `operations with an unknown outcome (${unknown} up to here) cannot explain it either`;
}

/** Describes where an order ends, and why. */
export function describeOrder(
  { order, state, blocked, reasons = [] }: Counterexample["orders"][number],
  excerpt: Excerpt | undefined,
): string {
  const after = order.length > 0 ? `after ${numbersOf(order)}` : excerpt?.earlier ? "then" : "at first";
  const why = reasons.map((reason, at) => {
    const subject = reasons.length > 1 ? `${numbersOf(blocked.slice(at, at + 1))}: ` : "";
    return subject + shorten(reason, REASON_CHARACTERS_MAX / reasons.length);
  });
  const text = `${after} the state is ${shorten(state)}: ${numbersOf(blocked)} cannot come next`;
  return why.length === 0 ? text : `${text} (${why.join("; ")})`;
}

function shorten(text: string, lengthMax = CALL_CHARACTERS_MAX): string {
  return text.length <= lengthMax ? text : `${text.slice(0, lengthMax - 3)}...`;
}
