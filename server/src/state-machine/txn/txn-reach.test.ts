import { expect, it } from "vitest";
import type { TxnOperation } from "../command.ts";
import { compare, del, put, range, subtreeOf, TestMachine, txn } from "../machine.test-support.ts";

const t = new TestMachine();
for (const key of ["/a", "/a-b", "/a/1", "/a/2", "/a/2/x", "/a/2/y", "/a/3", "/b"]) t.run(put(key));
const children = (directory: string, limit = 0) =>
  range(`${directory}/`, { end: `${directory}0`, limit, childrenOf: `${directory}/` });
const all = (key: string) => subtreeOf(compare(key, "version", "greater", 0));
const zero = (target) => subtreeOf(compare("/a", target, "equal", 0));

it.each<[string, ReturnType<typeof txn>, number]>([
  ["single keys", txn([compare("/a", "version", "equal", 1)], [range("/a"), put("/c"), del("/b")], []), 0],
  ["compares of subtrees", txn([all("/a"), all("/a"), all("/b")], [], []), 10],
  ["a subtree that must have no version", txn([zero("version")], [], []), 1],
  ["a subtree that must have no createRevision", txn([zero("createRevision")], [], []), 1],
  ["a subtree that must have no modRevision", txn([zero("modRevision")], [], []), 1],
  ["a subtree that must have no lease", txn([zero("lease")], [], []), 5],
  ["a list, by its limit", txn([], [range("/a/", { end: "/a0", limit: 2 })], []), 2],
  [
    "a list of the past, whatever its limit",
    txn([], [range("/a/", { end: "/a0", limit: 2, revision: 8 })], []),
    5,
  ],
  ["children, with what lies below each", txn([], [children("/a")], []), 5],
  ["few children", txn([], [children("/a", 1)], []), 2],
  ["both branches, however deep", txn([], [txn([], [], [txn([all("/a")], [], [])])], [children("/a")]), 10],
])("estimates the keys visited by a transaction of %s", (_, given, keys) => {
  expect(t.machine.reachOf(given, 1_000)).toBe(keys);
});

it("estimating a transaction's visited keys stops at the limit", () => {
  const lists: TxnOperation[] = Array.from({ length: 100 }, () => children("/a"));
  expect(t.machine.reachOf(txn([], lists, []), 12)).toBeLessThan(20);
});
