import type { Range } from "../command.ts";
import type { Key } from "../keys/key.ts";
import { subtreeEnd, subtreeStart } from "../keys/key.ts";
import { cursorAt, type KeyCursor } from "../keys/key-cursor.ts";
import type { Mvcc } from "../keys/mvcc.ts";
import type { RangeResult } from "../results/result.ts";
import type { StepBudget } from "../step-budget.ts";
import type { Steps } from "../steps.ts";
import { countChildren } from "./child-count.ts";
import { Page, type ReadPlace, returned } from "./page.ts";

const SLASH = 0x2f;
/** The number of keys visited per batch when counting children, which takes a fraction of a millisecond. */
const COUNTED_KEYS = 256;

/**
 * Reads the direct children of `directory` ("<path>/"), in the order of their names. Subtrees are skipped by
 * seeking, so the cost follows the number of children, not of keys below them. To continue after a page, set
 * `range.key` to the last child's key and a zero byte.
 */
export function* readChildren(
  mvcc: Mvcc,
  range: Range,
  directory: Key,
  revision: number,
  budget: StepBudget,
  place: ReadPlace,
): Steps<RangeResult> {
  const cursor = cursorAt(mvcc, revision);
  const children = new Children(
    cursor,
    directory,
    range.key.slice(directory.length),
    range.isUnlogged ? 0 : 1,
  );
  const page = new Page(mvcc.versions, range, place);
  let count = 0;
  let more = false;
  for (let key = children.next(); key !== undefined; key = children.next()) {
    if (page.isFull || (range.limit !== 0 && count === range.limit)) {
      more = !range.countOnly;
      break;
    }
    count += 1;
    if (budget.yieldsBefore(1)) yield;
    if (range.countOnly) continue;
    const entry = cursor.entry(key);
    const isLeaf =
      children.atLeaf || (range.uncounted === true && entry !== undefined && !hasBelow(cursor, key));
    const isCounted = !isLeaf && range.uncounted !== true;
    const uncounted = isLeaf ? 0 : undefined;
    const childCount = isCounted ? yield* countChildrenInSteps(mvcc, key, revision, budget) : uncounted;
    page.add({ key, entry: entry && returned(entry, range, place), childCount });
  }
  return { kind: "range", revision: mvcc.revision, entries: page.entries, more, count };
}

/**
 * Iterates over a directory's children in name order, which differs slightly from key order: "a/c" sorts
 * after "a-b", since "-" sorts before "/". So a directory "a" that is not itself a key appears late, and must
 * be looked up before "a-b" is returned.
 */
class Children {
  readonly #cursor: KeyCursor;
  readonly #directory: Key;
  readonly #end: Key;
  // Names that sort before this one have already been returned, in this page or an earlier one.
  #lowest: string;
  #atLeaf = false;
  /**
   * The shortest directory name that `#hiddenBefore` considers. Reads in log entries skip the empty name (as
   * in "/c//d"), because their results are replicated and must match those of older versions.
   */
  readonly #shortestName: number;

  constructor(cursor: KeyCursor, directory: Key, lowest: string, shortestName: number) {
    this.#shortestName = shortestName;
    this.#cursor = cursor;
    this.#directory = directory;
    this.#end = subtreeEnd(directory.slice(0, -1));
    this.#lowest = lowest;
  }

  /**
   * Whether the last child returned is known to have no descendants, and the cursor is already on the next
   * key.
   */
  get atLeaf(): boolean {
    return this.#atLeaf;
  }

  next(): Key | undefined {
    const cursor = this.#cursor;
    const base = this.#directory.length;
    // Most children are adjacent keys: the cursor is then already on the next one.
    if (!this.#atLeaf) cursor.seek(this.#directory + this.#lowest);
    this.#atLeaf = false;
    for (let key = cursor.key; key !== undefined && key < this.#end; key = cursor.key) {
      const end = key.indexOf("/", base);
      const name = end < 0 ? key.slice(base) : key.slice(base, end);
      if (name >= this.#lowest) {
        const hidden = this.#hiddenBefore(name);
        this.#lowest = `${hidden ?? name}\0`;
        if (hidden === undefined && end < 0 && cursor.key === key) {
          cursor.next();
          this.#atLeaf = isPastSubtree(cursor.key, key);
        }
        // Prefer the store's existing string, which is much faster to look up and encode than a newly built
        // one.
        return hidden === undefined && end < 0 ? key : this.#directory + (hidden ?? name);
      }
      cursor.seek(subtreeEnd(this.#directory + name));
    }
    return undefined;
  }

  /**
   * Returns the first directory that is not itself a key, has not been returned yet, and whose name sorts
   * before `name`.
   */
  #hiddenBefore(name: string): string | undefined {
    for (let length = this.#shortestName; length < name.length; length += 1) {
      if (name.charCodeAt(length) >= SLASH) continue;
      const prefix = name.slice(0, length);
      if (prefix < this.#lowest) continue;
      this.#cursor.seek(subtreeStart(this.#directory + prefix));
      const key = this.#cursor.key;
      if (key !== undefined && key < subtreeEnd(this.#directory + prefix)) return prefix;
    }
    return undefined;
  }
}

/**
 * Whether a key has descendants. This moves the cursor, so it must not be called when `atLeaf` is true, where
 * the next child relies on the cursor's position.
 */
function hasBelow(cursor: KeyCursor, key: Key): boolean {
  cursor.seek(subtreeStart(key));
  return cursor.key !== undefined && cursor.key < subtreeEnd(key);
}

/** Whether `next`, the key that follows `key`, sorts after everything that may be below `key`. */
function isPastSubtree(next: Key | undefined, key: Key): boolean {
  if (next === undefined) return true;
  // Neighbours mostly differ in the last character, which is quicker to check.
  const last = key.length - 1;
  if (next.charCodeAt(last) !== key.charCodeAt(last) || !next.startsWith(key)) return true;
  return next.charCodeAt(key.length) > SLASH;
}

/** Counts the direct children of `key` incrementally. */
function* countChildrenInSteps(mvcc: Mvcc, key: Key, revision: number, budget: StepBudget): Steps<number> {
  let count = 0;
  let from: Key | undefined;
  do {
    const part = countChildren(mvcc, key, revision, from, COUNTED_KEYS);
    count += part.children;
    from = part.next;
    if (budget.yieldsBefore(part.visits)) yield;
  } while (from !== undefined);
  return count;
}
