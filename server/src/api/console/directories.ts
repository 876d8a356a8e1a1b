import type { JsonObject } from "@bufbuild/protobuf";
import type { Reader } from "./console-client.js";

/** Maximum directories to search per response, and children to read in each. */
const DIRECTORIES_MAX = 300;
const CHILDREN_MAX = 200;

/** A direct child of a directory. */
export interface Child {
  readonly path: string;
  readonly name: string;
  readonly isKey: boolean;
  /** Whether the key is attached to a session or lease. */
  readonly isLeased: boolean;
  readonly isDirectory: boolean;
}

/**
 * Describes a directory that it recognizes by its children. Returns undefined otherwise, and the search
 * descends into it.
 */
export type Recognizer = (path: string, children: readonly Child[]) => Promise<JsonObject | undefined>;

/**
 * Finds the directories at and below `path` that a recognizer accepts. Only names are read. `isAll` is false
 * if there may be more.
 */
export async function findDirectories(
  path: string,
  reader: Reader,
  recognize: Recognizer,
): Promise<JsonObject> {
  const waiting = [path || "/"];
  const found: JsonObject[] = [];
  let isAll = true;
  for (let looked = 0; waiting.length > 0; looked += 1) {
    if (looked === DIRECTORIES_MAX) return { found, isAll: false };
    const directory = waiting.shift() ?? "/";
    const { children, more } = await childrenOf(directory, reader);
    isAll &&= !more;
    const recognized = children.length === 0 ? undefined : await recognize(directory, children);
    if (recognized !== undefined) found.push(recognized);
    else waiting.push(...children.filter((child) => child.isDirectory).map((child) => child.path));
  }
  return { found, isAll };
}

async function childrenOf(path: string, reader: Reader): Promise<{ children: Child[]; more: boolean }> {
  const { nodes, more } = await reader.list(path, { limit: CHILDREN_MAX, keysOnly: true, uncounted: true });
  const children = nodes.map(({ path: child, entry, childCount }) => ({
    path: child,
    name: nameOf(child),
    isKey: entry !== undefined,
    isLeased: entry !== undefined && entry.lease !== 0,
    isDirectory: childCount > 0,
  }));
  return { children, more };
}

/** The parent directory of a path; "/" for a top-level path. */
export function directoryOf(path: string): string {
  return path.slice(0, path.lastIndexOf("/")) || "/";
}

/** Returns the last segment of a path. */
export function nameOf(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}
