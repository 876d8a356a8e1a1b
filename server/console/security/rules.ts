/** A role's rule, in its protocol representation. */
export interface Rule {
  readonly deny?: boolean;
  readonly rights?: readonly string[];
  readonly path: string;
  readonly recursive?: boolean;
}

export { rightNames as rights } from "#common/rule-text";

/** Describes a rule, such as "read, watch on /app and below". */
export function textOfRule({ deny = false, rights: about = [], path, recursive = false }: Rule): string {
  const names = about.map((right) => right.replace("RIGHT_", "").toLowerCase()).join(", ");
  const place = !recursive ? path : path === "/" ? "all paths" : `${path} and below`;
  return `${deny ? "deny " : ""}${names} on ${textOfRange(path) ?? place}`;
}

/** Describes the path of a prefix or range rule. Returns undefined for other rules. */
export function textOfRange(path: string): string | undefined {
  const [, prefix] = /^prefix:(.*)$/s.exec(path) ?? [];
  if (prefix !== undefined) return prefix === "" ? "all keys" : `keys with the prefix ${prefix}`;
  const [, from, to] = /^range:([^,]*),(.*)$/s.exec(path) ?? [];
  if (from === undefined) return undefined;
  return `keys from ${from || "the first"} ${to === "" ? "onwards" : `up to but excluding ${to}`}`;
}

export function wireRight(right: string): string {
  return `RIGHT_${right.toUpperCase()}`;
}

/**
 * Converts a path to the form that rules use. A trailing slash selects the subtree, as on the command line.
 */
export function placeOf(path: string, recursive = false): { path: string; recursive: boolean } {
  if (textOfRange(path) !== undefined) return { path, recursive: false };
  if (path === "/") return { path, recursive: true };
  const isSubtree = path.endsWith("/");
  return isSubtree ? { path: path.slice(0, -1), recursive: true } : { path, recursive };
}
