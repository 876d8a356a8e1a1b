import type { Key } from "../../../state-machine/index.js";

/** A subtree, and how many of the changes were in it. */
export interface BusySubtree {
  /** "" for all paths. */
  readonly key: Key;
  readonly changes: number;
}

/** If a child has at least this share of a subtree's changes, the child is reported instead. */
const NEARLY_ALL = 0.75;

/**
 * Returns up to `countMax` disjoint subtrees that contain the most changed keys, busiest first. A subtree is
 * replaced by its child as long as one child has nearly all of its changes, down to a single key.
 */
export function busySubtrees(keys: readonly Key[], countMax: number): BusySubtree[] {
  const paths = keys.filter((key) => key.startsWith("/"));
  return byChild("", paths)
    .slice(0, countMax)
    .map(([key, below]) => narrowed(key, below));
}

function narrowed(key: Key, keys: readonly Key[]): BusySubtree {
  const [busiest] = byChild(key, keys);
  if (busiest === undefined || busiest[1].length < keys.length * NEARLY_ALL)
    return { key, changes: keys.length };
  return narrowed(...busiest);
}

/** Groups keys by the child of `parent` whose subtree contains them, largest group first. */
function byChild(parent: Key, keys: readonly Key[]): [child: Key, keys: Key[]][] {
  const children = new Map<Key, Key[]>();
  for (const key of keys) {
    if (key.length <= parent.length) continue;
    const end = key.indexOf("/", parent.length + 1);
    const child = end < 0 ? key : key.slice(0, end);
    const known = children.get(child);
    if (known === undefined) children.set(child, [key]);
    else known.push(key);
  }
  return [...children].sort(([, a], [, b]) => b.length - a.length);
}
