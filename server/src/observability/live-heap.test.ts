import { setFlagsFromString } from "node:v8";
import { expect, it, vi } from "vitest";
import { eventually } from "../../../test/eventually.ts";
import { collectGarbage, LiveHeap } from "./live-heap.ts";

vi.mock("node:v8", { spy: true });

const MIB = 1024 * 1024;

it("counts buffers outside the heap against the memory limit of the container", async () => {
  await collectGarbage();
  const { rss, heapUsed, external } = process.memoryUsage();
  const limitBytes = 4 * (rss + heapUsed + external);
  const contained = new LiveHeap(0, limitBytes);
  const free = contained.freeBytes;
  expect(free).toBeLessThan(limitBytes);
  // Their pages are never touched, so they take no real memory.
  const values = Array.from(
    { length: Math.ceil(limitBytes / (64 * MIB)) + 1 },
    () => new Uint8Array(64 * MIB),
  );
  expect(contained.freeBytes).toBeLessThan(0);
  expect(new LiveHeap(0, 0).freeBytes).toBeGreaterThan(0);
  // Keeps the buffers alive until here.
  values.length = 0;
});

it("collects garbage without `--expose-gc`, and changes no flag of V8 for that", async () => {
  expect(globalThis.gc).toBeUndefined();
  const garbage = new WeakRef({});
  // A new reference keeps its target alive until the end of the turn.
  await new Promise(setImmediate);
  new LiveHeap(0, 0).collect();
  await eventually(() => garbage.deref() === undefined);
  expect(setFlagsFromString).not.toHaveBeenCalled();
});
