import { type Hunk, hunksBetween } from "./changes.ts";

const marks = { mine: "<<<<<<< yours", between: "=======", theirs: ">>>>>>> theirs" } as const;

/** The result of a merge. It has both versions of the lines that conflict, between markers. */
export interface Merged {
  readonly text: string;
  readonly hasConflicts: boolean;
}

interface Edit extends Hunk {
  readonly side: "mine" | "theirs";
}

/** A range of the base's lines, and the edits in it. */
interface Region {
  readonly from: number;
  to: number;
  readonly edits: Edit[];
}

/** Merges two edits of `base`, line by line. */
export function merge(mine: string, base: string, theirs: string): Merged {
  const lines = base.split("\n");
  const editsOf = (side: Edit["side"], text: string): Edit[] =>
    hunksBetween(lines, text.split("\n")).map((hunk) => ({ ...hunk, side }));
  const parts: (readonly string[])[] = [];
  let hasConflicts = false;
  let at = 0;
  for (const region of regionsOf([...editsOf("mine", mine), ...editsOf("theirs", theirs)])) {
    const [my, their] = [versionOf(lines, region, "mine"), versionOf(lines, region, "theirs")];
    parts.push(lines.slice(at, region.from));
    at = region.to;
    if (my === undefined || their === undefined || areEqual(my, their)) parts.push(my ?? their ?? []);
    else {
      parts.push([marks.mine], my, [marks.between], their, [marks.theirs]);
      hasConflicts = true;
    }
  }
  return { text: [...parts, lines.slice(at)].flat().join("\n"), hasConflicts };
}

/** Whether a text has conflict markers that only a merge can have added to the `original`. */
export function isMarked(text: string, original: string): boolean {
  return [marks.mine, marks.theirs].some((mark) => text.includes(mark) && !original.includes(mark));
}

/** Returns where a text has its first conflict, or -1. */
export function firstConflictIn(text: string): number {
  return text.indexOf(marks.mine);
}

/** Warns if a text has more lines like the middle marker than the `original`. One may also underline a heading. */
export function markerWarning(text: string, original: string): string | undefined {
  const countIn = (each: string): number => each.split("\n").filter((line) => line === marks.between).length;
  if (countIn(text) <= countIn(original)) return undefined;
  return `The value has a new line of ${marks.between}, which may be left over from the conflict.`;
}

/** Groups the edits that overlap. Edits that only touch are independent unless one adds or removes lines. */
function regionsOf(edits: readonly Edit[]): Region[] {
  const regions: Region[] = [];
  for (const edit of edits.toSorted((a, b) => a.from - b.from || a.to - b.to)) {
    const last = regions.at(-1);
    const isJoined = edit.from === last?.to && ![...last.edits, edit].every(isInPlace);
    if (last !== undefined && (edit.from < last.to || isJoined)) {
      last.to = Math.max(last.to, edit.to);
      last.edits.push(edit);
    } else regions.push({ from: edit.from, to: edit.to, edits: [edit] });
  }
  return regions;
}

function isInPlace({ from, to, lines }: Hunk): boolean {
  return to - from === lines.length;
}

/** The lines of a region as one side has them; undefined if that side did not change them. */
function versionOf(base: readonly string[], region: Region, side: Edit["side"]): string[] | undefined {
  const parts: (readonly string[])[] = [];
  let at = region.from;
  for (const edit of region.edits.filter((each) => each.side === side)) {
    parts.push(base.slice(at, edit.from), edit.lines);
    at = edit.to;
  }
  return parts.length === 0 ? undefined : [...parts, base.slice(at, region.to)].flat();
}

function areEqual(one: readonly string[], other: readonly string[]): boolean {
  return one.length === other.length && one.every((line, at) => line === other[at]);
}
