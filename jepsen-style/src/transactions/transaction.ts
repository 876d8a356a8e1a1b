/**
 * A list element. Each is appended at most once per key, so a read identifies the transaction that wrote it.
 */
export type Element = number | string;

/** One key's list, as established by all reads together. */
export interface KeyLog {
  /** The key's display name. */
  readonly name: string;
  /** The longest list that was read: the order in which the elements were appended. */
  readonly order: readonly Element[];
  /** The position of each element in that order. */
  readonly places: ReadonlyMap<Element, number>;
  /** All appends by element, whether read or not. */
  readonly appends: ReadonlyMap<Element, Append>;
  /** The read that was invoked last. Its list need not be a prefix of `order`. */
  readonly lastRead: WholeRead | undefined;
}

/** A read with its list. */
export interface WholeRead {
  readonly transaction: Transaction;
  /** The position of its invocation among the events. */
  readonly invokedAt: number;
  readonly elements: readonly Element[];
}

/** An element and the transaction that appended it. */
export interface Append {
  readonly log: KeyLog;
  readonly element: Element;
  readonly transaction: Transaction;
  /** The element that the transaction appended to the key before this one. */
  readonly previous: Element | undefined;
  /** Whether the transaction appended something else to the key later. */
  isIntermediate: boolean;
}

/** A list that a transaction read. */
export interface Read {
  readonly log: KeyLog;
  /** The length of the list, which is a prefix of the key's order. */
  readonly length: number;
  /** How many of its elements the transaction had appended itself. */
  readonly own: number;
}

/** A transaction on lists. */
export interface Transaction {
  /** Whether the transaction committed, failed, or has an unknown outcome. */
  readonly outcome: "ok" | "unknown" | "failed";
  /** The line of its invocation. */
  readonly line: number;
  /** The transaction's steps, in order. Reads are included only if the outcome is `ok`. */
  readonly steps: readonly (Append | Read)[];
  /** The reads that are anomalies by themselves, as text, each with the number of steps before it. */
  invalidReads?: { readonly after: number; readonly text: string }[];
}

/** Whether the step is a read. */
export function isRead(step: Append | Read): step is Read {
  return "length" in step;
}

/** Maximum number of elements shown from the end of a list. */
const SHOWN_ELEMENTS_MAX = 8;

/** Formats a transaction for display, such as `r x [1 2], append y 3`. */
export function describeTransaction({ steps, invalidReads = [] }: Transaction): string {
  const texts = steps.map((step) =>
    isRead(step)
      ? `r ${step.log.name} ${describeList(step.log.order.slice(0, step.length))}`
      : `append ${step.log.name} ${step.element}`,
  );
  for (const { after, text } of invalidReads.toReversed()) texts.splice(after, 0, text);
  return texts.join(", ");
}

/** Formats a list for display. */
export function describeList(elements: readonly Element[]): string {
  const hidden = elements.length - SHOWN_ELEMENTS_MAX;
  return `[${hidden > 0 ? `${hidden} more, ` : ""}${elements.slice(-SHOWN_ELEMENTS_MAX).join(" ")}]`;
}

/** How many elements are shown on each side of the place where two lists part. */
const CONTEXT_ELEMENTS = 2;

/** Formats the part of a list around an index, such as `[... 4 5 6 7 8 ...]`. */
export function describeAround(elements: readonly Element[], at: number): string {
  const [from, to] = [Math.max(0, at - CONTEXT_ELEMENTS), at + CONTEXT_ELEMENTS + 1];
  const parts = [
    ...(from > 0 ? ["..."] : []),
    ...elements.slice(from, to),
    ...(to < elements.length ? ["..."] : []),
  ];
  return `[${parts.join(" ")}]`;
}
