import type { Key } from "../../state-machine/index.ts";

/** The keys from `key` up to, but not including, `end`; without `end`, up to the last key. */
export interface KeyRange {
  readonly key: Key;
  readonly end: Key | undefined;
}

/** Whether a key lies in a range. */
export function inRange({ key: start, end }: KeyRange, key: Key): boolean {
  return key >= start && (end === undefined || key < end);
}

/** The watches of one range, as a node of the tree. */
interface Group<Watch> extends KeyRange {
  readonly watches: Set<Watch>;
  left: Tree<Watch>;
  right: Tree<Watch>;
  height: number;
  /** The greatest range end in this subtree, or undefined if any range in it is unbounded. */
  reach: Key | undefined;
}

type Tree<Watch> = Group<Watch> | undefined;

/**
 * Watches grouped by their range of keys, in an interval tree: an AVL tree sorted by the start of the ranges.
 * Adding and removing a watch take logarithmic time, and so does finding each range that holds a key.
 */
export class RangeWatches<Watch> {
  #root: Tree<Watch>;

  get isEmpty(): boolean {
    return this.#root === undefined;
  }

  add(range: KeyRange, watch: Watch): void {
    this.#root = insert(this.#root, range, watch);
  }

  delete(range: KeyRange, watch: Watch): void {
    this.#root = remove(this.#root, range, watch);
  }

  /** Returns the watches of every range that contains `key`. */
  watchesContaining(key: Key): Set<Watch>[] {
    const found: Set<Watch>[] = [];
    search(this.#root, key, found);
    return found;
  }
}

function search<Watch>(group: Tree<Watch>, key: Key, found: Set<Watch>[]): void {
  if (group === undefined || (group.reach !== undefined && group.reach <= key)) return;
  if (group.key <= key) search(group.right, key, found);
  if (inRange(group, key)) found.push(group.watches);
  search(group.left, key, found);
}

function insert<Watch>(group: Tree<Watch>, range: KeyRange, watch: Watch): Group<Watch> {
  if (group === undefined) {
    const { key, end } = range;
    return { key, end, watches: new Set([watch]), left: undefined, right: undefined, height: 1, reach: end };
  }
  if (isSame(group, range)) group.watches.add(watch);
  else if (isBefore(range, group)) group.left = insert(group.left, range, watch);
  else group.right = insert(group.right, range, watch);
  return balance(group);
}

function remove<Watch>(group: Tree<Watch>, range: KeyRange, watch: Watch): Tree<Watch> {
  if (group === undefined) return undefined;
  if (isSame(group, range)) {
    group.watches.delete(watch);
    return group.watches.size > 0 ? group : joinChildren(group);
  }
  if (isBefore(range, group)) group.left = remove(group.left, range, watch);
  else group.right = remove(group.right, range, watch);
  return balance(group);
}

function joinChildren<Watch>({ left, right }: Group<Watch>): Tree<Watch> {
  if (left === undefined || right === undefined) return left ?? right;
  let successor = right;
  while (successor.left !== undefined) successor = successor.left;
  successor.right = removeFirst(right);
  successor.left = left;
  return balance(successor);
}

function removeFirst<Watch>(group: Group<Watch>): Tree<Watch> {
  if (group.left === undefined) return group.right;
  group.left = removeFirst(group.left);
  return balance(group);
}

const opposite = { left: "right", right: "left" } as const;

function balance<Watch>(group: Group<Watch>): Group<Watch> {
  const lean = heightOf(group.left) - heightOf(group.right);
  if (Math.abs(lean) < 2) return update(group);
  const side = lean > 0 ? "left" : "right";
  const child = group[side];
  if (child !== undefined && heightOf(child[opposite[side]]) > heightOf(child[side])) {
    group[side] = rotate(child, opposite[side]);
  }
  return rotate(group, side);
}

/** Makes the child on one side the root of the subtree. */
function rotate<Watch>(group: Group<Watch>, side: "left" | "right"): Group<Watch> {
  const child = group[side];
  if (child === undefined) return group;
  group[side] = child[opposite[side]];
  child[opposite[side]] = update(group);
  return update(child);
}

function update<Watch>(group: Group<Watch>): Group<Watch> {
  const { left, right, end } = group;
  group.height = 1 + Math.max(heightOf(left), heightOf(right));
  const reach = left === undefined ? end : further(end, left.reach);
  group.reach = right === undefined ? reach : further(reach, right.reach);
  return group;
}

function heightOf<Watch>(group: Tree<Watch>): number {
  return group?.height ?? 0;
}

function isSame(a: KeyRange, b: KeyRange): boolean {
  return a.key === b.key && a.end === b.end;
}

function isBefore(a: KeyRange, b: KeyRange): boolean {
  if (a.key !== b.key) return a.key < b.key;
  if (a.end === undefined || b.end === undefined) return a.end !== undefined && b.end === undefined;
  return a.end < b.end;
}

function further(a: Key | undefined, b: Key | undefined): Key | undefined {
  if (a === undefined || b === undefined) return undefined;
  return a > b ? a : b;
}
