/** The directory that a filter names, if it is in one of the subtrees that the user may list. */
export function searchedPath(filter: string, places: readonly string[]): string | undefined {
  const path = /^(?:\/[^/]+)+/.exec(filter)?.[0];
  return places.some((place) => place === "/" || `${path}/`.startsWith(`${place}/`)) ? path : undefined;
}
