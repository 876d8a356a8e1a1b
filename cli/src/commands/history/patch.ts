import { createTwoFilesPatch, formatPatch, structuredPatch } from "diff";

/** The maximum number of changed lines for which a minimal diff is computed, since the cost is quadratic. */
const EDITS_MAX = 2_000;

/**
 * Returns a minimal unified diff of two texts. If that would take too long, returns a diff that replaces
 * every line.
 */
export function patchBetween(names: readonly [old: string, now: string], old: string, now: string): string {
  const options = { context: 3, maxEditLength: EDITS_MAX };
  const shortest = createTwoFilesPatch(...names, old, now, undefined, undefined, options);
  if (shortest !== undefined) return withoutTitle(shortest);
  const patches = [structuredPatch(...names, old, ""), structuredPatch(...names, "", now)];
  const hunks = patches.flatMap((patch) => patch.hunks);
  const hunk = {
    oldStart: 1,
    oldLines: hunks.reduce((lines, { oldLines }) => lines + oldLines, 0),
    newStart: 1,
    newLines: hunks.reduce((lines, { newLines }) => lines + newLines, 0),
    lines: hunks.flatMap(({ lines }) => lines),
  };
  const [oldFileName, newFileName] = names;
  return withoutTitle(
    formatPatch({ oldFileName, newFileName, oldHeader: undefined, newHeader: undefined, hunks: [hunk] }),
  );
}

/** Strips the header that the diff library adds above the file names. */
function withoutTitle(patch: string): string {
  return patch.slice(patch.indexOf("--- "));
}
