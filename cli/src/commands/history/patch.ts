import { formatPatch, OMIT_HEADERS, type StructuredPatch, structuredPatch } from "diff";

/** The maximum number of changed lines for which a minimal diff is computed, since the cost is quadratic. */
const EDITS_MAX = 2_000;

/**
 * Returns a minimal unified diff of two texts. If that would take too long, returns a diff that replaces
 * every line.
 */
export function patchBetween(names: readonly [old: string, now: string], old: string, now: string): string {
  const options = { context: 3, maxEditLength: EDITS_MAX };
  const patch = structuredPatch("", "", old, now, undefined, undefined, options) ?? replacement(old, now);
  const hunks = patch.hunks.length === 0 ? "" : formatPatch(patch, OMIT_HEADERS);
  // The library would print a name that is not ASCII in octal escapes.
  return `--- ${names[0]}\n+++ ${names[1]}\n${hunks}`;
}

function replacement(old: string, now: string): StructuredPatch {
  const [removal, addition] = [structuredPatch("", "", old, ""), structuredPatch("", "", "", now)];
  const hunks = [...removal.hunks, ...addition.hunks];
  const hunk = {
    oldStart: 1,
    oldLines: hunks.reduce((lines, { oldLines }) => lines + oldLines, 0),
    newStart: 1,
    newLines: hunks.reduce((lines, { newLines }) => lines + newLines, 0),
    lines: hunks.flatMap(({ lines }) => lines),
  };
  return { ...removal, hunks: [hunk] };
}
