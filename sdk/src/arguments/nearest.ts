import leven from "leven";

/** Maximum edit distance at which a name counts as a typo. */
const EDITS_MAX = 2;
/** One edit is allowed per this many letters of the name. Swapping two letters counts as two edits. */
const LETTERS_PER_EDIT = 2.5;

/** Returns the known name closest to a misspelled one, or undefined if none is close. */
export function nearest(name: string, known: readonly string[]): string | undefined {
  // Skip very long names: they are not typos, and the comparison takes quadratic time.
  if (name.length > 64) return undefined;
  const lower = name.toLowerCase();
  let best: { readonly name: string; readonly distance: number } | undefined;
  for (const each of known) {
    const distance = distanceBetween(lower, each.toLowerCase());
    if (distance !== undefined && (best === undefined || distance < best.distance)) {
      best = { name: each, distance };
    }
  }
  return best?.name;
}

/**
 * Returns the distance between two names, or undefined if they are too different. A name that only lacks a
 * unit or qualifier, such as `timeout`, counts as close.
 */
function distanceBetween(given: string, known: string): number | undefined {
  const edits = leven(given, known);
  if (edits <= Math.min(EDITS_MAX, Math.floor(known.length / LETTERS_PER_EDIT))) return edits;
  if (given.length >= 3 && (known.startsWith(given) || known.endsWith(given) || given.startsWith(known))) {
    return EDITS_MAX + Math.abs(known.length - given.length);
  }
  return undefined;
}
