/**
 * What a path segment cannot hold: the separator, control characters and unpaired surrogates. The escape
 * character is included, so that different names get different segments.
 */
const unsafe = /[%/\p{Cc}\p{Cs}]/gu;

/** Returns the path segment for a name of the Web Locks API, which may be any string. */
export function segmentOfName(name: string): string {
  const escaped = name.replace(unsafe, (character) => {
    const hex = character.charCodeAt(0).toString(16).toUpperCase();
    return hex.length > 2 ? `%u${hex}` : `%${hex.padStart(2, "0")}`;
  });
  return /^\.{0,2}$/.test(name) ? `%${name}` : escaped;
}

/** The inverse of `segmentOfName`. */
export function nameOfSegment(segment: string): string {
  if (/^%\.{0,2}$/.test(segment)) return segment.slice(1);
  return segment.replace(/%u([0-9A-F]{4})|%([0-9A-F]{2})/g, (_, long?: string, short?: string) =>
    String.fromCharCode(Number.parseInt(long ?? short ?? "", 16)),
  );
}
