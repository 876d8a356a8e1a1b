import { type Key, type Range, subtreeEnd, subtreeStart } from "../state-machine/index.js";
import { firstKey } from "./byte-keys.js";
import { RequestError } from "./errors.js";
import { pathOf } from "./path.js";

/** One key, as of a revision, 0 for the current one. */
export function keyRange(key: Key, revision = 0): Range {
  return {
    kind: "range",
    key,
    end: undefined,
    limit: 1,
    revision,
    keysOnly: false,
    countOnly: false,
    childrenOf: undefined,
  };
}

/** The options of a directory listing. */
export interface Listing {
  /** The key of the directory; "" for the root. */
  readonly directory: Key;
  /** Maximum number of nodes to return; at least 1. */
  readonly limit: number;
  /** Only what comes after this key, which lies below the directory; "" for all. */
  readonly after?: Key;
  /** The revision to read; 0 for the current revision. */
  readonly revision?: number;
  readonly keysOnly?: boolean;
  /** All keys below, instead of the direct children. */
  readonly recursive?: boolean;
}

/** @throws RequestError if `after` is not below the directory. */
export function listRange({
  directory,
  limit,
  after = "",
  revision = 0,
  keysOnly = false,
  recursive = false,
}: Listing): Range {
  const start = subtreeStart(directory);
  if (after !== "" && !after.startsWith(start)) {
    throw new RequestError(
      "INVALID_ARGUMENT",
      `"after" must be below the listed directory: ${pathOf(after)}`,
    );
  }
  return {
    kind: "range",
    key: after === "" ? start : `${after}\0`,
    end: subtreeEnd(directory),
    limit,
    revision,
    keysOnly,
    countOnly: false,
    childrenOf: recursive ? undefined : start,
  };
}

/** All keys that clients have, paths or not: at most `limit` after the key `after`, "" for the first ones. */
export function storeRange({
  limit,
  after = "",
  revision = 0,
  keysOnly = false,
}: Omit<Listing, "directory">): Range {
  const key = after === "" ? firstKey : `${after}\0`;
  return { ...keyRange(key, revision), end: "", limit, keysOnly };
}
