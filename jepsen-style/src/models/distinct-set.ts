import {
  changesOf,
  type Interval,
  type Read,
  type Removal,
  type SetChanges,
  type SetOperation,
} from "./set-changes.ts";
import { countBefore } from "./sorted-list.ts";

/** What the reads of a set prove. `undecided` means that some elements need a search. */
export type SetAnalysis =
  | { readonly kind: "legal" | "undecided" }
  /** The history is illegal even with all other elements left out. */
  | { readonly kind: "illegal"; readonly elements: readonly string[] };

/** An operation, and its place in the only order that the reads allow. */
interface Placed extends Interval {
  /** The element that it changes. For a read: one that distinguishes it from the reads of lower levels. */
  readonly element: string | undefined;
  readonly level: number;
}

/** The level of the changes that no read includes. */
const LAST = 2 ** 30;

/**
 * Decides a set's history without a search, in O(n log n) time plus the total size of the reads.
 *
 * The sets of changes that the reads include must form a chain. That fixes the order up to levels: the
 * changes that the smallest read includes, that read, the changes that the next one adds, and so on. Within a
 * level any order is legal, so the history is linearizable exactly if no operation ended before one of a
 * lower level began.
 *
 * Leaving out elements keeps a legal history legal, so a violation counts even if some had to be left out.
 */
export function analyseSet(operations: readonly SetOperation[]): SetAnalysis {
  const history = changesOf(operations);
  if (typeof history === "string") return illegal(history);
  const { changes, removals, isPartial } = history;
  const levels = new Int32Array(changes.length).fill(LAST);
  const placed: Placed[] = [];
  const seen: number[] = [];
  let level = 0;
  const see = (change: number): void => {
    if (levels[change] !== LAST) return;
    levels[change] = level + 1;
    seen.push(change);
  };
  /** The last read that was found to contain each element. */
  const readBy = new Int32Array(changes.length).fill(-1);
  /** The removals that no read so far includes, of the first `due` ones. */
  let pending: Removal[] = [];
  let due = 0;
  for (const [at, { start, end, adds, size, removable }] of bySize(history).entries()) {
    const before = seen.length;
    for (const add of adds) {
      readBy[add] = at;
      see(add);
    }
    const isGone = ({ add, addedBy }: Removal): boolean => readBy[add] !== at && addedBy < start;
    pending = pending.concat(removals.slice(due, removable));
    due = Math.max(due, removable);
    for (const { add, remove } of pending.filter(isGone)) {
      see(add);
      see(remove);
    }
    pending = pending.filter((removal) => !isGone(removal));
    const element = changes[seen.at(-1) ?? 0]?.element;
    if (seen.length > size) {
      // This read has a change that an earlier one lacks, and lacks one that the earlier one has.
      const own = new Set([...adds, ...removals.filter(isGone).flatMap(({ add, remove }) => [add, remove])]);
      return illegal(element, changes[seen.find((change) => !own.has(change)) ?? 0]?.element);
    }
    if (seen.length > before) level += 2;
    placed.push({ element, start, end, level });
  }
  for (const [at, { element, start, end }] of changes.entries())
    placed.push({ element, start, end, level: levels[at] ?? LAST });

  let latest: Placed | undefined;
  // Operations of one level are sorted by their starts, so none of them ended before an earlier one began.
  for (const one of placed.sort((a, b) => a.level - b.level || a.start - b.start)) {
    if (latest !== undefined && one.end < latest.start) return illegal(latest.element, one.element);
    if (latest === undefined || one.start > latest.start) latest = one;
  }
  return { kind: isPartial ? "undecided" : "legal" };
}

/** A read with the number of changes that it includes, and of the removals that it could include. */
interface SizedRead extends Read {
  readonly size: number;
  readonly removable: number;
}

function bySize({ changes, reads, removals }: SetChanges): SizedRead[] {
  const times = removals.map(({ addedBy }) => addedBy);
  const ranks = new Int32Array(changes.length).fill(removals.length);
  for (const [rank, { add }] of removals.entries()) ranks[add] = rank;
  const sized = reads.map(({ start, end, adds }) => {
    const removable = countBefore(times, start);
    let gone = removable;
    for (const add of adds) if ((ranks[add] ?? 0) < removable) gone -= 1;
    return { start, end, adds, removable, size: adds.length + 2 * gone };
  });
  return sized.sort((a, b) => a.size - b.size);
}

function illegal(...elements: (string | undefined)[]): SetAnalysis {
  return { kind: "illegal", elements: elements.filter((element) => element !== undefined) };
}
