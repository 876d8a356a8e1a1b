import type { Entry, ListedNode } from "#sdk";

/** A node of the key hierarchy, with its subtree. */
export interface PathTree {
  /** The last path segment, or the full path for the root of the tree. */
  readonly name: string;
  /** Its absolute path. */
  readonly path: string;
  /** The key's entry, or undefined for a directory without a value. */
  entry: Entry | undefined;
  /** Its children by segment, in the order of the entries. */
  readonly children: Map<string, PathTree>;
}

/**
 * Builds a tree from keys and directories at or below `root`, creating intermediate directories as needed.
 */
export function pathTree(root: string, places: Iterable<Pick<ListedNode, "path" | "entry">>): PathTree {
  const tree: PathTree = { name: root, path: root, entry: undefined, children: new Map() };
  const prefix = root === "/" ? "/" : `${root}/`;
  for (const { path: key, entry } of places) {
    if (key === root) {
      tree.entry = entry;
      continue;
    }
    // An etcd key that is not a path has no segments, so it appears at the top level with its full name.
    if (!key.startsWith(prefix)) {
      if (key.startsWith("/") && root.startsWith("/")) continue;
      tree.children.set(key, { name: key, path: key, entry, children: new Map() });
      continue;
    }
    let place = tree;
    let path = root === "/" ? "" : root;
    for (const name of key.slice(prefix.length).split("/")) {
      path = `${path}/${name}`;
      const child = place.children.getOrInsertComputed(name, () => ({
        name,
        path,
        entry: undefined,
        children: new Map(),
      }));
      place = child;
    }
    place.entry = entry;
  }
  return tree;
}

/** Renders a tree as lines. `label` returns the text to show after a name, such as its value. */
export function treeLines(tree: PathTree, label: (tree: PathTree) => string): string[] {
  return [tree.name + label(tree), ...branchLines(tree, "", label)];
}

function branchLines(tree: PathTree, indent: string, label: (tree: PathTree) => string): string[] {
  const children = [...tree.children.values()];
  return children.flatMap((child, at) => {
    const last = at === children.length - 1;
    return [
      `${indent}${last ? "└── " : "├── "}${child.name}${label(child)}`,
      ...branchLines(child, indent + (last ? "    " : "│   "), label),
    ];
  });
}
