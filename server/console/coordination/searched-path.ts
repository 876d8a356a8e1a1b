import { isInside } from "@quorate/common/key-paths";

/** The directory that a filter names, if it is in one of the subtrees that the user may list. */
export function searchedPath(filter: string, places: readonly string[]): string | undefined {
  const path = /^(?:\/[^/]+)+/.exec(filter)?.[0];
  return path !== undefined && places.some((place) => isInside(path, place)) ? path : undefined;
}
