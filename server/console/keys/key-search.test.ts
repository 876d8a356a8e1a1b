import { afterEach, expect, it, vi } from "vitest";
import { searchKeys } from "./key-search.ts";

afterEach(() => vi.unstubAllGlobals());

/** Searches a node that returns 200 matches per page, and has three pages in each subtree. */
function search(query) {
  vi.stubGlobal("fetch", async (_, { body }) => {
    const { path, isSingle, after = "0" } = JSON.parse(body);
    if (isSingle) return Response.json({ found: [path], searched: 1 });
    const found = Array.from({ length: 200 }, (_, at) => `${path}/${after}/${at}`);
    return Response.json({
      found,
      searched: 200,
      after: after === "2" ? undefined : String(Number(after) + 1),
    });
  });
  return searchKeys(
    { text: "x", places: [], singleKeys: [], revision: 0, round: 0, ...query },
    () => undefined,
  );
}

it("a search says that it is incomplete until a round reaches the end of every subtree", async () => {
  const rounds = [];
  for (const round of [0, 1, 2, 3]) {
    const { found, isAll } = await search({ places: ["/a", "/b"], round });
    rounds.push([found.length, isAll]);
  }
  expect(rounds).toEqual([
    [200, false],
    [400, false],
    [800, false],
    [1_200, true],
  ]);
});

it("searches the keys that are granted without their subtrees", async () =>
  expect(await search({ singleKeys: ["/x"] })).toEqual({ found: ["/x"], searched: 1, isAll: true }));
