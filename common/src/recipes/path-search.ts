// Finds the instances of a recipe, such as jobs or queues, by the paths of their keys.
import { wholeStore } from "../pathless-keys.ts";
import { eachLimited } from "./each-limited.ts";

/** The keys in one page. */
const PAGE_KEYS = 1_000;
/** The pages that are read before the limits are checked again. */
const ROUND_PAGES = 16;
/** A name that sorts after all ordinary ones. */
const LAST_NAME = "\u{10ffff}";

/** Lists the keys below a path that the user may list. The SDK's `listNames` is one. */
export type ListNames = (
  path: string,
  options: { readonly limit: number; readonly after?: string },
) => Promise<{
  readonly names: readonly { readonly path: string; readonly leased: boolean }[];
  readonly more: boolean;
  readonly partial: boolean;
}>;

/** Returns what a key belongs to, such as a job or a queue, or undefined if it is of no interest. */
export type Match = (path: string, isLeased: boolean) => string | undefined;

/** When a search gives up. Without limits, it reads the name of every key. */
export interface SearchLimits {
  /** In pages of a thousand keys. */
  readonly pagesMax?: number;
  readonly foundMax?: number;
}

/** The result of a search. */
export interface Found<Item> {
  /** In the order of their paths. */
  readonly found: Item[];
  /** False if a limit has ended the search. */
  readonly isAll: boolean;
  /** Whether the user may list only a part of the directory. */
  readonly isPartial: boolean;
}

/** A directory to search, from its start or after a path. */
interface Place {
  readonly directory: string;
  readonly after?: string;
}

/**
 * Searches the keys below `root` that the user may list, and returns the distinct values of `match` for them.
 * Large directories take turns with the rest, so that they cannot use up the limit before it has been searched.
 */
export async function searchPaths(
  list: ListNames,
  root: string,
  match: Match,
  { pagesMax = Number.POSITIVE_INFINITY, foundMax = Number.POSITIVE_INFINITY }: SearchLimits = {},
): Promise<Found<string>> {
  const found = new Set<string>();
  const waiting: Place[] = [{ directory: root }];
  let isPartial = false;
  let pages = 0;

  const search = async ({ directory, ...from }: Place): Promise<void> => {
    pages += 1;
    const { names, more, partial } = await list(directory, { limit: PAGE_KEYS, ...from });
    isPartial ||= partial;
    for (const { path, leased } of names) {
      const matched = match(path, leased);
      if (matched !== undefined) found.add(matched);
    }
    const [first, last] = [names[0]?.path, names.at(-1)?.path];
    if (more && first !== undefined && last !== undefined) waiting.push(...restOf(directory, first, last));
  };

  while (waiting.length > 0 && pages < pagesMax && found.size <= foundMax) {
    await eachLimited(waiting.splice(0, ROUND_PAGES), search);
  }
  return {
    found: [...found].sort().slice(0, foundMax),
    isAll: waiting.length === 0 && found.size <= foundMax,
    isPartial,
  };
}

/** What is left of a directory after a page. A subdirectory that fills the page is searched apart. */
function restOf(directory: string, first: string, last: string): Place[] {
  const slash = first.indexOf("/", directory === wholeStore ? 1 : directory.length + 1);
  const child = first.slice(0, slash);
  const end = `${child}/${LAST_NAME}`;
  const isLarge = first.startsWith("/") && slash > 0 && last.startsWith(`${child}/`) && !last.startsWith(end);
  if (!isLarge) return [{ directory, after: last }];
  return [
    { directory, after: end },
    { directory: child, after: last },
  ];
}
