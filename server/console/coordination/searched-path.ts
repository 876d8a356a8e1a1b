/** The directory that a filter names. */
export function searchedPath(filter: string): string | undefined {
  return /^(?:\/[^/]+)+/.exec(filter)?.[0];
}
