import { expect, it } from "vitest";
import type { Entry } from "../../state-machine/index.ts";
import { finderOf } from "./finder.test-support.ts";
import { entryAt } from "./reader.test-support.ts";
import { workGroups } from "./work-groups.ts";

const entryOf = (path: string, value: unknown): Entry =>
  entryAt(path, { value: typeof value === "string" ? value : JSON.stringify(value) });

/** A fake node with a worker group at "/work" that has the given plan, workers and partition queues. */
function nodeWith(plan: unknown, workers: Readonly<Record<string, unknown>>, queues: readonly string[][]) {
  return finderOf([
    entryOf("/work/workers", plan),
    entryOf("/work/offsets/1", "7"),
    ...Object.entries(workers).map(([id, about]) => entryOf(`/work/workers/${id}`, about)),
    ...queues.flatMap((queue, partition) =>
      queue.map((worker, at) => entryOf(`/work/partitions/${partition}/000000000000000${at}`, worker)),
    ),
  ]);
}

it("lists each worker's partitions, including those of a departed worker", async () => {
  const plan = { partitions: 3, workers: { a: [0, 1], gone: [2] } };
  const reader = nodeWith(plan, { a: { weight: 2, partitions: 3 } }, [["a", "gone"], ["a"], []]);
  expect(await workGroups(reader)).toEqual([
    {
      path: "/work",
      partitions: 3,
      workers: [
        { id: "a", weight: 2, isHere: true, leaseId: "0", assigned: [0, 1], owned: [0, 1] },
        { id: "gone", weight: 0, isHere: false, leaseId: "0", assigned: [2], owned: [] },
      ],
    },
  ]);
});

it("does not take an ordinary key named workers for a group", async () => {
  expect(await workGroups(nodeWith("5", {}, []))).toEqual([]);
});
