import { expect, it } from "vitest";
import { searchPaths } from "./path-search.js";

/** Lists a store with these keys. Any list that covers a `denied` path is rejected. */
function storeOf(keys, denied = []) {
  const sorted = keys.toSorted();
  const list = async (path, { recursive, limit, after = "" }) => {
    list.requests += 1;
    const prefix = path === "/" ? "/" : `${path}/`;
    if (denied.some((each) => each === path || (recursive && each.startsWith(prefix))))
      throw Object.assign(new Error("denied"), { code: "PERMISSION_DENIED" });
    const nodes = new Map();
    for (const key of sorted.filter((each) => each.startsWith(prefix))) {
      const child = recursive ? key : prefix + key.slice(prefix.length).split("/")[0];
      if (child > after) nodes.set(child, { path: child, childCount: Number(child !== key) });
    }
    return { nodes: [...nodes.values()].slice(0, limit), more: nodes.size > limit };
  };
  list.requests = 0;
  return list;
}

const match = (path) => (path.endsWith("/mark") ? path.slice(0, -5) : undefined);
const many = (count, pathOf) => Array.from({ length: count }, (_, at) => pathOf(at));

it("finds everything, also nested and behind a large directory, in a few requests", async () => {
  const list = storeOf([...many(5_000, (at) => `/data/${at}/x`), "/data/z/mark", "/a/mark", "/a/b/mark"]);
  expect(await searchPaths(list, ["/"], match)).toEqual({ found: ["/a", "/a/b", "/data/z"], isAll: true });
  expect(list.requests).toBeLessThan(12);
});

it("searches the small directories before a large one uses up the limit, and says that it stopped", async () => {
  const list = storeOf([...many(20_000, (at) => `/data/${at}`), "/jobs/a/mark"]);
  expect(await searchPaths(list, ["/"], match, { requestsMax: 8 })).toEqual({
    found: ["/jobs/a"],
    isAll: false,
  });
});

it("says that it has found more than it returns", async () => {
  const list = storeOf(many(3, (at) => `/${at}/mark`));
  expect(await searchPaths(list, ["/"], match, { foundMax: 2 })).toEqual({
    found: ["/0", "/1"],
    isAll: false,
  });
  expect(await searchPaths(list, ["/"], match, { foundMax: 3 })).toMatchObject({ isAll: true });
});

it("goes around a denied directory, but rejects for a denied root", async () => {
  const list = storeOf(["/a/mark", "/secret/b/mark"], ["/secret"]);
  expect(await searchPaths(list, ["/"], match)).toEqual({ found: ["/a"], isAll: false });
  await expect(searchPaths(list, ["/secret"], match)).rejects.toThrow("denied");
});
