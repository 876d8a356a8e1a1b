import { SEQUENTIAL_DIGITS } from "../limits.ts";

/**
 * A key of the flat store: bytes, held as a string of one code unit (0 to 255) per byte, so that string order
 * is byte order and a Map can hold it. An ASCII path is its own key.
 */
export type Key = string;

/** Returns the inclusive lower bound of the keys below `key`. `subtreeEnd` returns the upper bound. */
export function subtreeStart(key: Key): Key {
  return `${key}/`;
}

/** Returns the exclusive upper bound of the keys below `key`. "0" is the byte after "/". */
export function subtreeEnd(key: Key): Key {
  return `${key}0`;
}

/** Returns the directory of a key; "" for a key directly below the root. */
export function parentOf(key: Key): Key {
  return key.slice(0, Math.max(0, key.lastIndexOf("/")));
}

/** Formats a key for messages, decoding it if it is valid UTF-8. */
export function shownKey(key: Key): string {
  // `escape` writes bytes from 0x80 on as %XX, and is fast enough for a key of a megabyte.
  const escaped = escape(key);
  try {
    return decodeURIComponent(escaped);
  } catch {
    return key;
  }
}

/** Returns the key that a sequential put under `prefix` creates at `revision`. */
export function sequentialKey(prefix: Key, revision: number): Key {
  return `${prefix}/${String(revision).padStart(SEQUENTIAL_DIGITS, "0")}`;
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
