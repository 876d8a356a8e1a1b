/** The cost of looking up a slice, besides its characters, as a multiple of scanning one character. */
const LOOKUP_COST = 32;

/** Returns those of `parts` that occur in one of `texts`. */
export function occurring(parts: readonly string[], texts: readonly string[]): Set<string> {
  const found = new Set<string>();
  for (const [length, alike] of Map.groupBy(new Set(parts), (part) => part.length)) {
    if (alike.length < LOOKUP_COST + length) {
      for (const part of alike) if (texts.some((text) => text.includes(part))) found.add(part);
      continue;
    }
    // A scan for each part would take time quadratic in the length of a history.
    const wanted = new Set(alike);
    for (const text of texts) {
      for (let at = 0; at + length <= text.length; at++) {
        const slice = text.slice(at, at + length);
        if (wanted.has(slice)) found.add(slice);
      }
    }
  }
  return found;
}
