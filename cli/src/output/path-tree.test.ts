import { describe, expect, it } from "vitest";
import { entry } from "../../test-support/entry.ts";
import { pathTree, treeLines } from "./path-tree.ts";

const names = (root: string, paths: readonly string[]): string[] =>
  treeLines(
    pathTree(
      root,
      paths.map((path) => ({ path, entry: entry(path, "") })),
    ),
    ({ entry: own }) => (own === undefined ? "" : " *"),
  );

describe("a tree of paths", () => {
  it("adds the implicit parent directories of keys to the tree", () => {
    expect(names("/", ["/a/b/c", "/a/d", "/e"])).toEqual([
      "/",
      "├── a",
      "│   ├── b",
      "│   │   └── c *",
      "│   └── d *",
      "└── e *",
    ]);
  });

  it("shows a key that is also a directory once, and leaves out what is not below the root", () => {
    expect(names("/a", ["/a", "/a/b", "/ab", "/c"])).toEqual(["/a *", "└── b *"]);
  });
});
