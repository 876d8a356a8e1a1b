import { ConfigPaths } from "#common/recipes/configurations";
import { type Entry, numberOf } from "../api/messages.ts";

/**
 * Returns a function that maps each entry to the path to rewrite it at. Entries must be passed in key order.
 * A published configuration version takes its number from its key's mod revision, which a rewrite would
 * change, so it moves to a path that contains the number. All other keys keep their paths.
 */
export function versionNumbering(): (entry: Pick<Entry, "path" | "modRevision">) => string {
  const used = new Set<string>();
  return ({ path, modRevision }) => {
    const [, directory, number] = /^(.*)\/[^/]+\/[^/\d]*(\d+)$/s.exec(path) ?? [];
    if (directory === undefined) return path;
    const paths = new ConfigPaths(directory || "/");
    if (!path.startsWith(`${paths.versions}/`)) return path;
    const numbered = path === paths.successor(Number(number)) ? paths.version(numberOf(modRevision)) : path;
    // Versions that were imported together have the same mod revision.
    if (used.has(numbered)) return path;
    used.add(numbered);
    return numbered;
  };
}
