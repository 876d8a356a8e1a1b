import { changesOf, type Interval, type SetOperation } from "./set-changes.js";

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
 * Decides a set's history without a search, in O(n log n) time plus the number of reads times that of
 * elements.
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
  const { changes, reads, isPartial } = history;
  const levels = new Int32Array(changes.length).fill(LAST);
  const placed: Placed[] = [];
  const seen: number[] = [];
  let level = 0;
  for (const { start, end, includes } of reads.toSorted((a, b) => a.includes.length - b.includes.length)) {
    const before = seen.length;
    for (const change of includes) {
      if (levels[change] !== LAST) continue;
      levels[change] = level + 1;
      seen.push(change);
    }
    const element = changes[seen.at(-1) ?? 0]?.element;
    if (seen.length > includes.length) {
      // This read has a change that an earlier one lacks, and lacks one that the earlier one has.
      const own = new Set(includes);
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

function illegal(...elements: (string | undefined)[]): SetAnalysis {
  return { kind: "illegal", elements: elements.filter((element) => element !== undefined) };
}
