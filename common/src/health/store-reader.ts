import type { ListNames } from "../recipes/path-search.ts";
import type { PathRule } from "../rule-text.ts";

/** The reads with which the command line and the console describe recipes, each with its user's permissions. */
export interface StoreReader {
  readonly names: ListNames;
  readonly list: (
    path: string,
    options: {
      readonly keysOnly: true;
      readonly limit: number;
      readonly recursive?: boolean;
      readonly after?: string;
    },
  ) => Promise<{
    readonly nodes: readonly {
      readonly path: string;
      readonly entry?: unknown;
      readonly childCount: number;
    }[];
    readonly more: boolean;
    readonly revision: number;
  }>;
  /** Returns the value of a key, now or at a revision; undefined if there is no such key. */
  readonly text: (path: string, revision?: number) => Promise<string | undefined>;
  /** Returns all roles, or none unless the user is an administrator. */
  readonly roles: () => Promise<readonly { readonly name: string; readonly rules: readonly PathRule[] }[]>;
}
