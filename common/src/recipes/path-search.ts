// Finds the instances of a recipe, such as jobs or groups of workers, by the paths of their keys.
import { eachLimited } from "./each-limited.js";
import { unless } from "./unless.js";

const unlessDenied = unless("PERMISSION_DENIED");

/** The keys in one page of a recursive list. */
const PAGE_KEYS = 1_000;
/** A directory with at most this many children is searched child by child, if it has more than a page of keys. */
const CHILDREN_MAX = 200;
/** The directories that are read before the limits are checked again. */
const ROUND_DIRECTORIES = 16;

/** Lists names below a path. The SDK's `list` is one. */
export type ListPaths = (
  path: string,
  options: {
    readonly keysOnly: true;
    readonly recursive: boolean;
    readonly limit: number;
    readonly after?: string;
  },
) => Promise<{
  readonly nodes: readonly { readonly path: string; readonly childCount: number }[];
  readonly more: boolean;
}>;

/** When a search gives up. Without limits, it reads the name of every key. */
export interface SearchLimits {
  readonly requestsMax?: number;
  readonly foundMax?: number;
}

/** The result of a search. */
export interface Found<Item> {
  /** In the order of their paths. */
  readonly found: Item[];
  /** False if the search reached a limit, or if the user may not list some of the keys. */
  readonly isAll: boolean;
}

/** A directory to search, from its start or after a path. */
interface Place {
  readonly directory: string;
  readonly after?: string;
}

/**
 * Searches the keys below `roots`, and returns the distinct values of `match` for their paths. Directories
 * take turns, so that a large one cannot use up the limit before the small ones have been searched. Rejects
 * if the user may not list a root.
 */
export async function searchPaths(
  list: ListPaths,
  roots: readonly string[],
  match: (path: string) => string | undefined,
  { requestsMax = Number.POSITIVE_INFINITY, foundMax = Number.POSITIVE_INFINITY }: SearchLimits = {},
): Promise<Found<string>> {
  const found = new Set<string>();
  const waiting: Place[] = roots.map((directory) => ({ directory }));
  let requests = 0;
  let wasDenied = false;

  const read = async ({ directory, after }: Place, recursive: boolean): ReturnType<ListPaths> => {
    requests += 1;
    const limit = recursive ? PAGE_KEYS : CHILDREN_MAX;
    const page = await list(directory, { keysOnly: true, recursive, limit, ...(after && { after }) });
    for (const { path } of page.nodes) {
      const matched = match(path);
      if (matched !== undefined) found.add(matched);
    }
    return page;
  };

  const search = async (place: Place): Promise<void> => {
    const { directory } = place;
    // A rule that denies a part of the directory rejects its recursive list.
    const keys = await read(place, true).catch(unlessDenied);
    if (keys?.more === false) return;
    if (place.after === undefined) {
      const isRequired = keys === undefined && roots.includes(directory);
      const children = await (isRequired ? read(place, false) : read(place, false).catch(unlessDenied));
      if (children?.more === false) {
        for (const { path, childCount } of children.nodes)
          if (childCount > 0) waiting.push({ directory: path });
        return;
      }
    }
    const after = keys?.nodes.at(-1)?.path;
    if (after === undefined) wasDenied = true;
    else waiting.push({ directory, after });
  };

  while (waiting.length > 0 && requests < requestsMax && found.size <= foundMax) {
    await eachLimited(waiting.splice(0, ROUND_DIRECTORIES), search);
  }
  const isAll = waiting.length === 0 && !wasDenied && found.size <= foundMax;
  return { found: [...found].sort().slice(0, foundMax), isAll };
}
