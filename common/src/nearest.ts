import { closestMatch } from "leven";

/**
 * The most edits by which a typo differs from a name. Swapping two letters takes two. With three, the command
 * line's QUORATE_TOKEN would be a typo of the server's QUORATE_JOIN.
 */
const EDITS_MAX = 2;

/** Returns the known name that is closest to a misspelled one, ignoring case; undefined if none is close. */
export function nearest(name: string, known: readonly string[]): string | undefined {
  // The first of equally close names wins, and a longer one has more letters in common.
  const names = known.toSorted((a, b) => b.length - a.length);
  const lower = names.map((each) => each.toLowerCase());
  const maxDistance = Math.max(0, Math.min(EDITS_MAX, name.length - 1));
  const match = closestMatch(name.toLowerCase(), lower, { maxDistance });
  return names.find((_, at) => lower[at] === match);
}
