import { diff3Merge, diffComm } from "node-diff3";

/** The maximum combined line count for a diff. More would take seconds. */
const COMPARED_LINES_MAX = 10_000;

/** A line of a diff: unchanged, removed or added. */
export interface Line {
  readonly kind: "same" | "gone" | "new";
  readonly text: string;
}

/** The line diff of two texts; undefined if they are too long to compare. */
export function linesBetween(before: string, after: string): Line[] | undefined {
  const [earlier, later] = [linesOf(before), linesOf(after)];
  if (earlier.length + later.length > COMPARED_LINES_MAX) return undefined;
  return diffComm(earlier, later).flatMap((part): Line[] => {
    if ("common" in part) return part.common.map((text) => ({ kind: "same", text }));
    return [
      ...part.buffer1.map((text): Line => ({ kind: "gone", text })),
      ...part.buffer2.map((text): Line => ({ kind: "new", text })),
    ];
  });
}

/** An empty text has no lines, so a diff against it shows only additions or only removals. */
function linesOf(text: string): string[] {
  return text === "" ? [] : text.split("\n");
}

/** A three-way merge; undefined if the edits conflict, or the texts are too long to compare. */
export function merged(mine: string, base: string, theirs: string): string | undefined {
  const parts = partsOf(mine, base, theirs);
  if (parts === undefined || parts.some(({ ok }) => ok === undefined)) return undefined;
  return parts.flatMap(({ ok = [] }) => ok).join("\n");
}

const marks = ["<<<<<<< yours", "=======", ">>>>>>> theirs"] as const;

/** A three-way merge with conflict markers; undefined if the texts are too long to compare. */
export function marked(mine: string, base: string, theirs: string): string | undefined {
  const [before, between, after] = marks;
  const lines = partsOf(mine, base, theirs)?.flatMap(({ ok, conflict }) =>
    conflict === undefined ? (ok ?? []) : [before, ...conflict.a, between, ...conflict.b, after],
  );
  return lines?.join("\n");
}

/** Whether a text contains unresolved conflict markers. */
export function hasMarks(text: string): boolean {
  return text.includes(marks[0]) || text.includes(marks[2]);
}

function partsOf(mine: string, base: string, theirs: string) {
  const [a, o, b] = [mine.split("\n"), base.split("\n"), theirs.split("\n")];
  if (a.length + o.length + b.length > COMPARED_LINES_MAX) return undefined;
  return diff3Merge(a, o, b, { excludeFalseConflicts: true });
}
