import { expect, it } from "vitest";
import { searchedPath } from "./searched-path.ts";

it("searches the directory that a filter names", () => {
  expect(["/team/a/", "/lo", "team", "/"].map(searchedPath)).toEqual([
    "/team/a",
    "/lo",
    undefined,
    undefined,
  ]);
});
