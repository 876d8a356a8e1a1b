import { expect, it } from "vitest";
import type { Entry } from "../../state-machine/index.js";
import type { ListedPath, Reader } from "./console-client.js";
import { entryAt, fakeReader } from "./reader.test-support.js";
import { workGroups } from "./work-groups.js";

const entryOf = (path: string, value: unknown): Entry =>
  entryAt(path, { value: typeof value === "string" ? value : JSON.stringify(value) });

/** A fake node with a worker group at "/work" that has the given plan, workers and partition queues. */
function nodeWith(
  plan: unknown,
  workers: Readonly<Record<string, unknown>>,
  queues: readonly string[][],
): Reader {
  const lists: Readonly<Record<string, readonly Entry[]>> = {
    "/work/workers": Object.entries(workers).map(([id, about]) => entryOf(`/work/workers/${id}`, about)),
    "/work/partitions": queues.flatMap((queue, partition) =>
      queue.map((worker, at) => entryOf(`/work/partitions/${partition}/000000000000000${at}`, worker)),
    ),
  };
  const children: Readonly<Record<string, readonly ListedPath[]>> = {
    "/": [
      { path: "/other", entry: entryAt("/other"), childCount: 0 },
      { path: "/work", childCount: 1 },
    ],
    "/work": [
      { path: "/work/partitions", childCount: 1 },
      { path: "/work/workers", entry: entryAt("/work/workers"), childCount: 0 },
    ],
  };
  return fakeReader({
    get: () => entryOf("/work/workers", plan),
    list: (path, { uncounted }) => ({
      nodes: uncounted
        ? (children[path] ?? [])
        : (lists[path] ?? []).map((entry) => ({ path: entry.key, entry })),
    }),
  });
}

it("lists each worker's partitions, including those of a departed worker", async () => {
  const plan = { partitions: 3, workers: { a: [0, 1], gone: [2] } };
  const reader = nodeWith(plan, { a: { weight: 2, partitions: 3 } }, [["a", "gone"], ["a"], []]);
  expect(await workGroups({}, reader)).toEqual({
    found: [
      {
        path: "/work",
        partitions: 3,
        workers: [
          { id: "a", weight: 2, isHere: true, leaseId: "0", assigned: [0, 1], owned: [0, 1] },
          { id: "gone", weight: 0, isHere: false, leaseId: "0", assigned: [2], owned: [] },
        ],
      },
    ],
    isAll: true,
  });
});

it("ignores a malformed partition plan", async () => {
  const { found } = await workGroups({ path: "/work" }, nodeWith("nonsense", {}, []));
  expect(found).toEqual([{ path: "/work", partitions: 0, workers: [] }]);
});
