import { SEQUENTIAL_DIGITS } from "../limits.js";

/**
 * A key of the flat store: bytes, held as a string of one code unit (0 to 255) per byte, so that string order
 * is byte order and a Map can hold it. An ASCII path is its own key.
 */
export type Key = string;

/** The first key of the subtree below `key`: everything from here to `subtreeEnd(key)` is below it. */
export function subtreeStart(key: Key): Key {
  return `${key}/`;
}

/** The first key past the subtree below `key`: "0" is the byte after "/". */
export function subtreeEnd(key: Key): Key {
  return `${key}0`;
}

/** The key as messages show it: decoded, if its bytes are valid UTF-8. */
export function shownKey(key: Key): string {
  // `escape` writes bytes from 0x80 on as %XX, and is fast enough for a key of a megabyte.
  const escaped = escape(key);
  try {
    return decodeURIComponent(escaped);
  } catch {
    return key;
  }
}

/** The key of a sequential put of `prefix` made at `revision`. */
export function sequentialKey(prefix: Key, revision: number): Key {
  return `${prefix}/${String(revision).padStart(SEQUENTIAL_DIGITS, "0")}`;
}

/** No sequential key of `prefix` sorts after this one. */
export function lastSequentialKey(prefix: Key): Key {
  return `${prefix}/${"9".repeat(SEQUENTIAL_DIGITS)}`;
}

/**
 * Whether an entry was created by a sequential put of `prefix`, which names it after its create revision. An
 * entry that was written under such a name by hand, or deleted and written again, has another create
 * revision.
 */
export function isSequential(
  prefix: Key,
  { key, createRevision }: { readonly key: Key; readonly createRevision: number },
): boolean {
  return key === sequentialKey(prefix, createRevision);
}
