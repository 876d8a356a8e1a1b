import type { JsonObject } from "@bufbuild/protobuf";
import { expect, it } from "vitest";
import type { Ask } from "./ask.js";
import { workGroups } from "./work-groups.js";

const entryOf = (path: string, value: unknown): JsonObject => ({
  path,
  value: Buffer.from(typeof value === "string" ? value : JSON.stringify(value)).toString("base64"),
});

/**
 * Answers as a node with a group below "/work" that has this plan, these workers and these queues of
 * partitions.
 */
function nodeWith(
  plan: unknown,
  workers: Readonly<Record<string, unknown>>,
  queues: readonly string[][],
): Ask {
  const lists: Readonly<Record<string, readonly JsonObject[]>> = {
    "/work/workers": Object.entries(workers).map(([id, about]) => entryOf(`/work/workers/${id}`, about)),
    "/work/partitions": queues.flatMap((queue, partition) =>
      queue.map((worker, at) => entryOf(`/work/partitions/${partition}/000000000000000${at}`, worker)),
    ),
  };
  const children: Readonly<Record<string, readonly JsonObject[]>> = {
    "/": [
      { path: "/other", isKey: true },
      { path: "/work", isDirectory: true },
    ],
    "/work": [
      { path: "/work/partitions", isDirectory: true },
      { path: "/work/workers", isKey: true },
    ],
  };
  return async (call, { path }) => {
    if (call === "KV/get") return { entry: entryOf("/work/workers", plan) };
    if (call === "KV/children") return { nodes: [...(children[String(path)] ?? [])] };
    return { nodes: (lists[String(path)] ?? []).map((entry) => ({ path: entry.path ?? "", entry })) };
  };
}

it("tells which worker has which partitions, also of one that is gone", async () => {
  const plan = { partitions: 3, workers: { a: [0, 1], gone: [2] } };
  const ask = nodeWith(plan, { a: { weight: 2, partitions: 3 } }, [["a", "gone"], ["a"], []]);
  expect(await workGroups({}, ask)).toEqual({
    found: [
      {
        path: "/work",
        partitions: 3,
        workers: [
          { id: "a", weight: 2, isHere: true, assigned: [0, 1], owned: [0, 1] },
          { id: "gone", weight: 0, isHere: false, assigned: [2], owned: [] },
        ],
      },
    ],
    isAll: true,
  });
});

it("takes a plan that somebody wrote by hand for none", async () => {
  const { found } = await workGroups({ path: "/work" }, nodeWith("nonsense", {}, []));
  expect(found).toEqual([{ path: "/work", partitions: 0, workers: [] }]);
});
