import { expect, test } from "vitest";
import type { Change, Store } from "../apis/store.ts";
import { performOnSubtree } from "./subtree.ts";

const ROOT = "/jepsen/subtree/x";

/** A store whose three keys were deleted at revision 9, but which shows only `deletes` of those deletes. */
function storeShowing(deletes: number): Store {
  const stored = (name: string, text: string) => ({
    path: `${ROOT}/${name}`,
    text,
    createRevision: 1,
    modRevision: 9,
  });
  const tree = [0, 1, 2].map((key) => stored(`tree/${key}`, ""));
  const unused = (): never => {
    throw new Error("not called");
  };
  return {
    get: async (path, _, revision) =>
      path.endsWith("deleted") ? stored("deleted", "") : stored("version", revision === 8 ? "a:3" : "b:0"),
    getBelow: async () => [stored("deleted", ""), ...tree.slice(deletes), stored("version", "b:0")],
    async *watch(): AsyncGenerator<Change> {
      for (const { path } of tree.slice(0, deletes)) yield { path, revision: 9, text: null };
      yield { path: `${ROOT}/version`, revision: 9, text: "b:0" };
    },
    put: unused,
    txn: unused,
    grantLease: unused,
    renewLease: unused,
  };
}

test.each(["list", "watch"])(
  "a %s that sees a partly deleted subtree is recorded as an illegal read",
  async (value) => {
    const read = (deletes: number) =>
      performOnSubtree(storeShowing(deletes), { f: "read", key: "x", value }, { timeoutMs: 1_000 });
    expect(await read(3)).toEqual({ type: "ok", value: "b:0" });
    expect(await read(1)).toEqual({ type: "ok", value: "2 keys at version b:0" });
  },
);

test.each([
  [false, "a:2400"],
  [true, "only the last keys after version a:2400"],
])("a poll of a full subtree whose condition is %s reads %s", async (isPartlyDeleted, value) => {
  const store: Store = {
    ...storeShowing(0),
    get: async (path) => ({ path, text: "a:2400", createRevision: 1, modRevision: 8 }),
    txn: async () => isPartlyDeleted,
  };
  const invoke = { f: "read", key: "x", value: "poll" };
  expect(await performOnSubtree(store, invoke, { timeoutMs: 20 })).toEqual({ type: "ok", value });
});
