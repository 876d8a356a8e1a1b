import { ConfigPaths } from "@quorate/common/recipes/configurations";
import { type Entry, numberOf } from "../api/messages.js";

/**
 * Returns a function that gives the path under which an entry is written again, for entries in key order. A
 * published version of a configuration is numbered by its key's mod revision, which a write would replace, so
 * it moves to the path that contains its number. Every other key keeps its path.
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
