import { type Key, type Range, subtreeEnd, subtreeStart } from "../state-machine/index.ts";
import { firstKey } from "./byte-keys.ts";
import { RequestError } from "./errors.ts";
import { shortPathOf } from "./path.ts";

/** Returns the range for a single key at `revision` (0 for the current revision). */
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
  /** Start after this key, which must be below the directory. "" starts at the beginning. */
  readonly after?: Key;
  /** The revision to read; 0 for the current revision. */
  readonly revision?: number;
  readonly keysOnly?: boolean;
  /** Whether to list all descendants instead of only the direct children. */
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
      `"after" must be below the listed directory: ${shortPathOf(after)}`,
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

/**
 * Returns a range over all client keys, including those that are not paths. It selects up to `limit` keys
 * after `after`, or from the start if that is "".
 */
export function storeRange({
  limit,
  after = "",
  revision = 0,
  keysOnly = false,
}: Omit<Listing, "directory">): Range {
  const key = after === "" ? firstKey : `${after}\0`;
  return { ...keyRange(key, revision), end: "", limit, keysOnly };
}
