import type { Operation } from "./model.js";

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
  /** The indexes of the changes that came before it. */
  readonly includes: Int32Array;
}

/** The history of a set, as changes and the reads that include them. */
export interface SetChanges {
  readonly changes: readonly Change[];
  readonly reads: readonly Read[];
  /** Whether some elements were left out. */
  readonly isPartial: boolean;
}

const NEVER = Number.POSITIVE_INFINITY;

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
    const includes = new Int32Array(call.elements.length);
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
      includes[size++] = add;
    }
    found.push({ start, end, includes });
  }

  const removals = new Map<number, { readonly change: number; readonly start: number }>();
  for (const { call, invokedAt: start, completedAt: end = NEVER } of operations) {
    const add = call.f === "remove" ? numbers.get(call.value) : undefined;
    // Removing an element that is never added has no effect.
    if (call.f !== "remove" || add === undefined) continue;
    if (repeated.has(add) || removals.has(add) || start < (addedBy[add] ?? 0)) isSkipped[add] = 1;
    removals.set(add, { change: changes.push({ element: call.value, start, end }) - 1, start });
  }
  const all = found.map((read, at): Read => {
    if (removals.size === 0) return read;
    for (const add of read.includes) readBy[add] = found.length + at;
    const gone: number[] = [];
    for (const [add, removal] of removals) {
      if (readBy[add] === found.length + at) continue;
      if ((addedBy[add] ?? 0) < read.start) gone.push(add, removal.change);
      else if (removal.start < read.end) isSkipped[add] = 1;
    }
    const includes = new Int32Array(read.includes.length + gone.length);
    includes.set(read.includes);
    includes.set(gone, read.includes.length);
    return { ...read, includes };
  });

  if (!isSkipped.includes(1)) return { changes, reads: all, isPartial: false };
  const isKept = changes.map(({ element }) => isSkipped[numbers.get(element) ?? 0] === 0);
  return {
    // A change that no read includes and that never ends constrains nothing.
    changes: changes.map((change, at) => (isKept[at] ? change : { ...change, end: NEVER })),
    reads: all.map((read) => ({ ...read, includes: read.includes.filter((change) => isKept[change]) })),
    isPartial: true,
  };
}
