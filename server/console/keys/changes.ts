import { diffArrays } from "diff";

/** The maximum number of changed lines for which a minimal diff is computed, since the cost is quadratic. */
const EDITS_MAX = 2_000;

/** A change that replaces the lines from `from` to `to` (exclusive) with `lines`. */
export interface Hunk {
  readonly from: number;
  readonly to: number;
  readonly lines: readonly string[];
}

/**
 * The changes that turn one list of lines into another, in order. If there are too many, one hunk replaces
 * everything from the first change to the last.
 */
export function hunksBetween(before: readonly string[], after: readonly string[]): Hunk[] {
  const parts = diffArrays([...before], [...after], { maxEditLength: EDITS_MAX });
  if (parts === undefined) {
    const { head, tail } = commonEnds(before, after);
    return [{ from: head, to: before.length - tail, lines: after.slice(head, after.length - tail) }];
  }
  const hunks: Hunk[] = [];
  let at = 0;
  for (const { added, removed, value } of parts) {
    const start = at;
    if (!added) at += value.length;
    if (!added && !removed) continue;
    const { from = start, lines = [] } = (hunks.at(-1)?.to === start ? hunks.pop() : undefined) ?? {};
    hunks.push({ from, to: at, lines: added ? lines.concat(value) : lines });
  }
  return hunks;
}

/** The numbers of equal items at the start and at the end of two sequences. The two parts do not overlap. */
export function commonEnds(one: ArrayLike<string>, other: ArrayLike<string>) {
  const shorter = Math.min(one.length, other.length);
  let [head, tail] = [0, 0];
  while (head < shorter && one[head] === other[head]) head += 1;
  while (head + tail < shorter && one[one.length - 1 - tail] === other[other.length - 1 - tail]) tail += 1;
  return { head, tail };
}

/** A line of a diff: unchanged, removed or added. */
export interface Line {
  readonly kind: "same" | "gone" | "new";
  readonly text: string;
}

/** The line diff of two texts. */
export function linesBetween(before: string, after: string): Line[] {
  const earlier = linesOf(before);
  const as = (kind: Line["kind"], lines: readonly string[]): Line[] => lines.map((text) => ({ kind, text }));
  const parts: Line[][] = [];
  let at = 0;
  for (const { from, to, lines } of hunksBetween(earlier, linesOf(after))) {
    parts.push(as("same", earlier.slice(at, from)), as("gone", earlier.slice(from, to)), as("new", lines));
    at = to;
  }
  return [...parts, as("same", earlier.slice(at))].flat();
}

/** An empty text has no lines, so a diff against it shows only additions or only removals. */
function linesOf(text: string): string[] {
  return text === "" ? [] : text.split("\n");
}
