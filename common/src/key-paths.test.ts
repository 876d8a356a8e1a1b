import { expect, it } from "vitest";
import { directoryOf, isInside, nameOf } from "./key-paths.ts";

it("a directory contains itself and the paths below it, but no sibling with a longer name", () => {
  const paths = ["/", "/a", "/a/b/c", "/ab", "/b/a"];
  expect(paths.filter((path) => isInside(path, "/a"))).toEqual(["/a", "/a/b/c"]);
  expect(paths.filter((path) => isInside(path, "/"))).toEqual(paths);
});

it.each([
  ["/a/b/c", "/a/b", "c"],
  ["/a", "/", "a"],
  ["/", "/", ""],
])("splits %s into its directory and its name", (path, directory, name) =>
  expect([directoryOf(path), nameOf(path)]).toEqual([directory, name]),
);
