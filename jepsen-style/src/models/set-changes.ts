import type { Operation } from "./model.ts";
import { countBefore } from "./sorted-list.ts";

/** An operation on a set. */
export type SetOperation = Operation<
  | { readonly f: "add" | "remove"; readonly value: string }
  | { readonly f: "read"; readonly elements: readonly string[] }
>;

/** When an operation ran. It never ends if its outcome is unknown. */
export interface Interval {
  readonly start: number;
  readonly end: number;
}

/** An add or a removal. */
export interface Change extends Interval {
  readonly element: string;
}

/** A completed read. */
export interface Read extends Interval {
  /** Its elements, as the indexes of the changes that added them. */
  readonly adds: Int32Array;
}

/** An element that is removed. A read that begins after `addedBy` and lacks it includes both changes. */
export interface Removal {
  readonly add: number;
  readonly remove: number;
  /** The time by which the element was certainly added. */
  readonly addedBy: number;
}

/** The history of a set, as changes and the reads that include them. */
export interface SetChanges {
  readonly changes: readonly Change[];
  readonly reads: readonly Read[];
  /** In the order of `addedBy`. */
  readonly removals: readonly Removal[];
  /** Whether some elements were left out. */
  readonly isPartial: boolean;
}

export const NEVER = Number.POSITIVE_INFINITY;

/**
 * Works out which changes came before each read. That is clear for an element that is never removed. It is
 * also clear for one that is added once, and removed once after the add took effect, unless a read that lacks
 * it overlaps both. Other elements are left out. Returns an element instead if a read contains it twice, or
 * although it was never added.
 */
export function changesOf(operations: readonly SetOperation[]): SetChanges | string {
  // Elements are numbered like their first adds. Arrays of numbers keep millions of look-ups in the CPU's
  // cache.
  const numbers = new Map<string, number>();
  const changes: Change[] = [];
  const repeated = new Set<number>();
  const isSkipped = new Uint8Array(operations.length);
  for (const { call, invokedAt: start, completedAt: end = NEVER } of operations) {
    if (call.f !== "add") continue;
    const number = numbers.get(call.value) ?? changes.length;
    numbers.set(call.value, number);
    if (number < changes.length) repeated.add(number);
    // Only the earliest add has an effect. It lies anywhere between the first start and the first end.
    const other = changes[number] ?? { start, end };
    changes[number] = {
      element: call.value,
      start: Math.min(start, other.start),
      end: Math.min(end, other.end),
    };
  }
  /** The time by which each element was certainly added. */
  const addedBy = Float64Array.from(changes, ({ end }) => end);
  /** The last read that was found to contain each element. */
  const readBy = new Int32Array(changes.length).fill(-1);
  // Stores list elements in a stable order, so the successor in the last read usually saves a look-up.
  const names = changes.map(({ element }) => element);
  const successors = new Int32Array(changes.length);
  const found: Read[] = [];
  for (const { call, invokedAt: start, completedAt: end } of operations) {
    if (call.f !== "read" || end === undefined) continue;
    const adds = new Int32Array(call.elements.length);
    let size = 0;
    let previous = 0;
    for (const element of call.elements) {
      const guess = successors[previous] ?? 0;
      const add = names[guess] === element ? guess : numbers.get(element);
      if (add === undefined || readBy[add] === found.length) return element;
      successors[previous] = add;
      previous = add;
      readBy[add] = found.length;
      if (end < (addedBy[add] ?? 0)) addedBy[add] = end;
      adds[size++] = add;
    }
    found.push({ start, end, adds });
  }

  const removals = new Map<number, Removal>();
  for (const { call, invokedAt: start, completedAt: end = NEVER } of operations) {
    const add = call.f === "remove" ? numbers.get(call.value) : undefined;
    // Removing an element that is never added has no effect.
    if (call.f !== "remove" || add === undefined) continue;
    if (repeated.has(add) || removals.has(add) || start < (addedBy[add] ?? 0)) isSkipped[add] = 1;
    const remove = changes.push({ element: call.value, start, end }) - 1;
    removals.set(add, { add, remove, addedBy: addedBy[add] ?? 0 });
  }
  const sorted = [...removals.values()]
    .filter(({ add }) => !isSkipped[add])
    .sort((a, b) => a.addedBy - b.addedBy);
  const times = sorted.map(({ addedBy }) => addedBy);
  for (const { start, end, adds } of found) {
    for (const { add, remove } of sorted.slice(countBefore(times, start), countBefore(times, end))) {
      if ((changes[remove]?.start ?? 0) < end && !adds.includes(add)) isSkipped[add] = 1;
    }
  }

  if (!isSkipped.includes(1)) return { changes, reads: found, removals: sorted, isPartial: false };
  return {
    // A change that no read includes and that never ends constrains nothing.
    changes: changes.map((change) =>
      isSkipped[numbers.get(change.element) ?? 0] ? { ...change, end: NEVER } : change,
    ),
    reads: found.map((read) => ({ ...read, adds: read.adds.filter((add) => !isSkipped[add]) })),
    removals: sorted.filter(({ add }) => !isSkipped[add]),
    isPartial: true,
  };
}
