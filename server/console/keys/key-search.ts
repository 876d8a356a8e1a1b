import { call } from "../api/request.ts";

/** The numbers of matches and of searched keys at which the first round of a search stops. */
const FOUND_AT_ONCE = 200;
const SEARCHED_AT_ONCE = 200_000;

/** What to search for, and where. */
export interface Query {
  readonly text: string;
  /** The roots of the subtrees to search. */
  readonly places: readonly string[];
  /** The keys that the user may read without their subtrees. */
  readonly singleKeys: readonly string[];
  readonly revision: number;
  /** How often the user has continued the search. Each time doubles its limits. */
  readonly round: number;
}

/** The result of a search so far. */
export interface Matches {
  readonly found: readonly string[];
  readonly searched: number;
  /** Whether every key was searched. */
  readonly isAll: boolean;
}

interface Page extends Omit<Matches, "isAll"> {
  readonly after?: string;
}

/** Searches from the first key up to the limits of the round. If `onProgress` throws, the search stops. */
export async function searchKeys(query: Query, onProgress: (matches: Matches) => void): Promise<Matches> {
  const { text, places, singleKeys, revision, round } = query;
  const found = new Set<string>();
  let searched = 0;
  for (const path of [...singleKeys, ...places]) {
    const isSingle = !places.includes(path);
    let after: string | undefined;
    do {
      const matches = { found: [...found], searched, isAll: false };
      if (found.size >= FOUND_AT_ONCE * 2 ** round || searched >= SEARCHED_AT_ONCE * 2 ** round)
        return matches;
      onProgress(matches);
      const page = await call<Page>("search", { path, isSingle, text, revision, after });
      for (const key of page.found) found.add(key);
      searched += page.searched;
      after = page.after;
    } while (after !== undefined);
  }
  return { found: [...found], searched, isAll: true };
}
