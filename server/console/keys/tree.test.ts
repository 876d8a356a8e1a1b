import { expect, it } from "vitest";
import type { TreeNode } from "../api/messages.ts";
import { KEPT_NODES_MAX, type ListChildren, type Row, Tree } from "./tree.ts";

/** A stub that lists these names as children of "/", and counts its requests. */
function lister(names: () => readonly string[]) {
  const asked: number[] = [];
  const list: ListChildren = async (_, after, limit) => {
    const all = names();
    const found = all.findIndex((path) => path > after);
    const from = found < 0 ? all.length : found;
    asked.push(limit);
    const nodes = all.slice(from, from + limit).map((path): TreeNode => ({ path }));
    return { nodes, more: all.length > from + limit };
  };
  return { asked, list };
}

const million = Array.from({ length: 1_000_000 }, (_, at) => `/${String(at).padStart(7, "0")}`);
const pathsOf = (rows: readonly Row[]): string[] =>
  rows.map((row) => (row.kind === "node" ? row.node.path : row.kind));

it("pages through a directory of a million keys, and keeps only a few thousand in memory", async () => {
  const { asked, list } = lister(() => million);
  const tree = new Tree(["/"], list, () => undefined);
  await tree.open("/");
  expect(asked).toEqual([200]);
  expect(pathsOf(tree.rows).at(-1)).toBe("after");
  for (let page = 0; page < 60; page += 1) {
    await tree.more("/");
    expect(tree.rows.length).toBeLessThanOrEqual(KEPT_NODES_MAX + 2);
  }
  expect(pathsOf(tree.rows)[0]).toBe("before");
  await tree.fromStart("/");
  expect(pathsOf(tree.rows)[0]).toBe("/0000000");
});

it("refreshes the visible rows after keys are added or deleted, and keeps the other rows", async () => {
  let names = million.slice(0, 1_000);
  const { list } = lister(() => names);
  const tree = new Tree(["/"], list, () => undefined);
  await tree.open("/");
  for (let page = 0; page < 4; page += 1) await tree.more("/");
  expect(pathsOf(tree.rows)).toEqual(names);
  names = [...names.slice(0, 500), "/0000499x", ...names.slice(502)];
  await tree.refresh(tree.rows.slice(490, 520));
  expect(pathsOf(tree.rows)).toEqual(names);
  names = names.slice(0, 495);
  await tree.refresh(tree.rows.slice(490, 520));
  expect(pathsOf(tree.rows)).toEqual(names);
});

it("shows the first key of an empty store, and the next one after all were deleted", async () => {
  let names: readonly string[] = [];
  const tree = new Tree(["/"], lister(() => names).list, () => undefined);
  await tree.open("/");
  for (const now of [["/hello"], [], ["/more"]]) {
    names = now;
    await tree.refresh(tree.rows);
    expect(pathsOf(tree.rows)).toEqual(now);
  }
});

it("jumps to a key among a million, and continues paging from there", async () => {
  const { asked, list } = lister(() => million);
  const tree = new Tree(["/"], list, () => undefined);
  await tree.reveal("/0654321");
  expect(asked).toHaveLength(2);
  expect(pathsOf(tree.rows)).toContain("/0654321");
  expect([pathsOf(tree.rows)[0], pathsOf(tree.rows).at(-1)]).toEqual(["before", "after"]);
  await tree.reveal("/0654322");
  expect(asked).toHaveLength(2);
});

it("jumps to a key whose name begins like thousands of others", async () => {
  const names = Array.from({ length: 30_000 }, (_, at) => `/item-${at}`).sort();
  for (const path of ["/item-2", "/item-9", "/item-15", "/item-20", "/item-29999"]) {
    const tree = new Tree(["/"], lister(() => names).list, () => undefined);
    await tree.reveal(path);
    expect(pathsOf(tree.rows)).toContain(path);
  }
});
