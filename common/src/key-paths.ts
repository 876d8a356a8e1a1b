// How the paths of keys relate to each other. A path has no trailing slash, except for the root.

/** Whether a path is `directory` itself or below it. The root, "/", contains every key. */
export function isInside(path: string, directory: string): boolean {
  return directory === "/" || path === directory || path.startsWith(`${directory}/`);
}

/** The parent directory of a path; "/" for a top-level path, and for the root. */
export function directoryOf(path: string): string {
  return path.slice(0, Math.max(0, path.lastIndexOf("/"))) || "/";
}

/** The last segment of a path; "" for the root. */
export function nameOf(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}

/** The deepest path that has both paths inside it. */
export function commonPath(one: string, other: string): string {
  let path = one;
  while (!isInside(other, path)) path = directoryOf(path);
  return path;
}
