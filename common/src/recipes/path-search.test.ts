import { expect, it } from "vitest";
import { searchPaths } from "./path-search.ts";

/** Lists a store with these keys. */
function storeOf(keys) {
  const sorted = keys.toSorted();
  const list = async (path, { limit, after = "" }) => {
    list.requests += 1;
    const below = sorted.filter(
      (key) => key.startsWith(path === "/" || path === "etcd:" ? "/" : `${path}/`) && key > after,
    );
    return {
      partial: false,
      names: below.slice(0, limit).map((key) => ({ path: key })),
      more: below.length > limit,
    };
  };
  list.requests = 0;
  return list;
}

const match = (path) => (path.endsWith("/mark") ? path.slice(0, -5) : undefined);
const many = (count, pathOf) => Array.from({ length: count }, (_, at) => pathOf(at));

it("finds everything, also nested and behind a large directory, in a few requests", async () => {
  const list = storeOf([...many(5_000, (at) => `/data/${at}/x`), "/data/z/mark", "/a/mark", "/a/b/mark"]);
  expect(await searchPaths(list, "/", match)).toMatchObject({
    found: ["/a", "/a/b", "/data/z"],
    isAll: true,
  });
  expect(list.requests).toBeLessThan(12);
});

it("searches the small directories before a large one uses up the limit, and says that it stopped", async () => {
  const list = storeOf([...many(20_000, (at) => `/data/${at}`), "/jobs/a/mark"]);
  expect(await searchPaths(list, "etcd:", match, { pagesMax: 8 })).toMatchObject({
    found: ["/jobs/a"],
    isAll: false,
  });
});

it("says that it has found more than it returns", async () => {
  const list = storeOf(many(3, (at) => `/${at}/mark`));
  expect(await searchPaths(list, "/", match, { foundMax: 2 })).toMatchObject({
    found: ["/0", "/1"],
    isAll: false,
  });
  expect(await searchPaths(list, "/", match, { foundMax: 3 })).toMatchObject({ isAll: true });
});

it("misses no key, wherever the pages and the large directories end", async () => {
  const names = ["a", "a-b", "a.b", "a0", "b/c/d", "b/c-d", "b", "\u{10ffff}/x", "b/\u{10ffff}z"];
  for (const size of [1, 499, 1_000, 2_001]) {
    const keys = names.flatMap((name, at) => many(size + at, (number) => `/${name}/${number}/mark`));
    const { found } = await searchPaths(storeOf(keys), "/", match);
    expect(found).toEqual(keys.map(match).sort());
  }
});
