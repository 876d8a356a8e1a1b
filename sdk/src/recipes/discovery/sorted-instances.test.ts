import { expect, it } from "vitest";
import { SortedInstances } from "./sorted-instances.ts";

it("agrees with a sorted map after every change, and leaves earlier snapshots alone", () => {
  const [sorted, model] = [new SortedInstances(), new Map()];
  const snapshots = [];
  for (let step = 0; step < 500; step += 1) {
    const instance = { id: `i${(step * step + 7 * step) % 23}`, load: step };
    if (step % 3 === 0) {
      sorted.delete(instance.id);
      model.delete(instance.id);
    } else {
      sorted.set(instance);
      model.set(instance.id, instance);
    }
    expect(sorted.get(instance.id)).toBe(model.get(instance.id));
    snapshots.push([sorted.snapshot, [...model.keys()].sort().map((id) => model.get(id))]);
  }
  for (const [snapshot, expected] of snapshots) expect(snapshot).toEqual(expected);
});

it("looks at a logarithmic number of instances for a change", () => {
  const sorted = new SortedInstances();
  let reads = 0;
  const counted = (id: string) => ({
    get id() {
      reads += 1;
      return id;
    },
  });
  for (let at = 0; at < 1_000; at += 1) sorted.set(counted(String(1_000 + at)));
  reads = 0;
  sorted.set({ id: "1300" });
  expect(sorted.snapshot).toHaveLength(1_000);
  expect(reads).toBeLessThan(15);
});
