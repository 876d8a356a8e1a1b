import leven from "leven";

/** Maximum edit distance at which a name counts as a typo. */
const EDITS_MAX = 2;
/** One edit is allowed per this many letters of the name. Swapping two letters counts as two edits. */
const LETTERS_PER_EDIT = 2.5;

/** The name that was probably meant; undefined when none is near. */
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
 * The distance between two names; undefined when too far apart. A name without its unit or qualifier, such as
 * `timeout`, is near.
 */
function distanceBetween(given: string, known: string): number | undefined {
  const edits = leven(given, known);
  if (edits <= Math.min(EDITS_MAX, Math.floor(known.length / LETTERS_PER_EDIT))) return edits;
  if (given.length >= 3 && (known.startsWith(given) || known.endsWith(given) || given.startsWith(known))) {
    return EDITS_MAX + Math.abs(known.length - given.length);
  }
  return undefined;
}
