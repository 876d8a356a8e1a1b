import type { JsonObject } from "@bufbuild/protobuf";
import { expect, it } from "vitest";
import type { Reader } from "./console-client.ts";
import { entryAt, fakeReader } from "./reader.test-support.ts";
import { search } from "./search.ts";

/** A fake node with these keys. A list returns at most 1,000. */
function nodeWith(keys: readonly string[]): Reader {
  const sorted = [...keys].sort();
  return fakeReader({
    get: (path) => (sorted.includes(path) ? entryAt(path) : undefined),
    list: (path, { after = "", limit }) => {
      if (after !== "" && path !== "/" && !after.startsWith(`${path}/`)) throw new Error("not below");
      const below = sorted.filter((key) => (path === "/" || key.startsWith(`${path}/`)) && key > after);
      return { nodes: below.slice(0, limit).map((key) => ({ path: key })), more: below.length > limit };
    },
  });
}

/** Fetches all pages of a search. */
async function all(request: JsonObject, reader: Reader): Promise<{ found: unknown[]; answers: number }> {
  const found: unknown[] = [];
  let answers = 0;
  for (let after: JsonObject = {}; ;) {
    const answer = await search({ ...request, ...after }, reader);
    found.push(...(answer.found as unknown[]));
    answers += 1;
    if (answer.after === undefined) return { found, answers };
    after = { after: answer.after };
  }
}

const numbered = Array.from({ length: 45_000 }, (_, at) => `/data/${String(at).padStart(6, "0")}`);

it("search matches a path substring case-insensitively, in bounded pages", async () => {
  const reader = nodeWith([...numbered, "/data/x/Needle", "/data/000017/needle"]);
  expect(await all({ text: "needle" }, reader)).toEqual({
    found: ["/data/000017/needle", "/data/x/Needle"],
    answers: 3,
  });
  const many = await all({ text: "0000" }, reader);
  expect(many.found).toHaveLength(numbered.filter((key) => key.includes("0000")).length + 1);
});

it("a prefix search returns only the matching keys", async () => {
  const reader = nodeWith([...numbered, "/data", "/dat", "/other/a"]);
  expect((await all({ text: "/data/00001" }, reader)).found).toHaveLength(10);
  expect((await all({ text: "/dat" }, reader)).found).toHaveLength(45_002);
  expect((await all({ text: "/other/" }, reader)).found).toEqual(["/other/a"]);
  expect((await all({ text: "/other", path: "/data" }, reader)).found).toEqual([]);
  expect((await all({ text: "/other", path: "/other" }, reader)).found).toEqual(["/other/a"]);
  expect((await all({ text: "/other/", path: "/other" }, reader)).found).toEqual(["/other/a"]);
});

it("rejects an empty or overlong search text", async () => {
  for (const text of ["", "x".repeat(257), 7]) {
    await expect(search({ text }, nodeWith([]))).rejects.toMatchObject({ code: "INVALID_ARGUMENT" });
  }
});

it("matches the whole path of a granted subtree, including its own key", async () => {
  const reader = nodeWith(["/prod", "/prod/svc9/k299", "/pv2/a"]);
  for (const text of ["prod", "/pro", "/prod"])
    expect((await all({ text, path: "/prod" }, reader)).found).toEqual(["/prod", "/prod/svc9/k299"]);
  expect((await all({ text: "prod/svc9/k299", path: "/prod" }, reader)).found).toEqual(["/prod/svc9/k299"]);
  for (const text of ["prod", "/pro"])
    expect((await all({ text, path: "/prod", isSingle: true }, reader)).found).toEqual(["/prod"]);
});

it("finds the keys of a directory that sorts after many similar names", async () => {
  const reader = nodeWith([...Array.from({ length: 300 }, (_, at) => `/app-${at}`), "/app", "/app/db"]);
  expect((await all({ text: "/app/" }, reader)).found).toEqual(["/app/db"]);
});
