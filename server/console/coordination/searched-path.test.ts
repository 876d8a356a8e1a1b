import { expect, it } from "vitest";
import { searchedPath } from "./searched-path.js";

it("searches a typed path only where the user may list keys", () => {
  const searched = (filter) => searchedPath(filter, ["/team/a"]);
  expect(["/team/a/", "/team/a/x", "/team", "/team/ab", "team"].map(searched)).toEqual([
    "/team/a",
    "/team/a/x",
    undefined,
    undefined,
    undefined,
  ]);
  expect([searchedPath("/lo", ["/"]), searchedPath("lo", ["/"])]).toEqual(["/lo", undefined]);
});
