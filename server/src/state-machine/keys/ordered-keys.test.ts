import { describe, expect, it } from "vitest";
import { seeded } from "../machine.test-support.ts";
import { StepBudget } from "../step-budget.ts";
import { OrderedKeys } from "./ordered-keys.ts";

function keysFrom(keys: OrderedKeys, from: string): string[] {
  const found: string[] = [];
  const cursor = keys.seek(from);
  for (let key = cursor.key; key !== undefined; key = cursor.key) {
    found.push(key);
    cursor.next();
  }
  return found;
}

describe("ordered keys", () => {
  it("a new ordered key set is empty", () => {
    const keys = new OrderedKeys();
    expect(keysFrom(keys, "")).toEqual([]);
    expect(keys.ceiling("a")).toBeUndefined();
    expect(keys.count("", "")).toBe(0);
    expect(keys.delete("a")).toBe(false);
  });

  it("add and delete report whether they changed the key set", () => {
    const keys = new OrderedKeys();
    expect([keys.add("a"), keys.add("a"), keys.size]).toEqual([true, false, 1]);
    expect([keys.delete("a"), keys.delete("a"), keys.size]).toEqual([true, false, 0]);
  });

  it("orders keys by bytes", () => {
    const keys = new OrderedKeys();
    for (const key of ["b", "a/b", "a-b", "a", "\xff", "a0"]) keys.add(key);
    expect(keysFrom(keys, "")).toEqual(["a", "a-b", "a/b", "a0", "b", "\xff"]);
  });

  it("agrees with a sorted array through thousands of random insertions and removals", () => {
    const random = seeded(7);
    const keys = new OrderedKeys();
    const model = new Set<string>();
    for (let round = 0; round < 4; round += 1) {
      for (let i = 0; i < 6_000; i += 1) {
        const key = `k${Math.floor(random() * 5_000)}`;
        // The even rounds grow the set and the odd ones shrink it, so that chunks both split and merge.
        if (random() < (round % 2 === 0 ? 0.8 : 0.1)) {
          expect(keys.add(key)).toBe(!model.has(key));
          model.add(key);
        } else {
          expect(keys.delete(key)).toBe(model.delete(key));
        }
      }
      const sorted = [...model].sort();
      expect(keys.size).toBe(sorted.length);
      expect(keysFrom(keys, "")).toEqual(sorted);
      for (let i = 0; i < 200; i += 1) {
        const from = `k${Math.floor(random() * 5_000)}`;
        const to = i % 10 === 0 ? "" : `k${Math.floor(random() * 5_000)}`;
        const expected = sorted.filter((key) => key >= from && (to === "" || key < to)).length;
        expect(keys.count(from, to)).toBe(expected);
        expect(keys.ceiling(from)).toBe(sorted.find((key) => key >= from));
        expect(keysFrom(keys, from)[0]).toBe(sorted.find((key) => key >= from));
      }
    }
  });

  it.each([0, 1, 500, 20_000])("bulk-filling %i unordered keys equals adding them one by one", (count) => {
    const random = seeded(9);
    const added = new Set(Array.from({ length: count }, () => `k${Math.floor(random() * 1e9)}`));
    const keys = new OrderedKeys();
    const steps = [...keys.fill([...added], new StepBudget(1))].length;
    // Each part is sorted in a step of its own.
    expect(steps).toBeGreaterThanOrEqual(Math.floor(added.size / 8_192));
    for (let i = 0; i < count / 10; i += 1) {
      const key = `k${Math.floor(random() * 1e9)}`;
      expect(keys.add(key)).toBe(!added.has(key));
      added.add(key);
    }
    const sorted = [...added].sort();
    const found = keysFrom(keys, "");
    expect([keys.size, found.length]).toEqual([sorted.length, sorted.length]);
    expect(found.find((key, at) => key !== sorted[at])).toBeUndefined();
    expect(keys.count("k5", "")).toBe(sorted.filter((key) => key >= "k5").length);
    expect(sorted.find((key) => !keys.delete(key))).toBeUndefined();
    expect(keys.size).toBe(0);
  });

  it("the ordered key set supports appending at one end while removing at the other", () => {
    const keys = new OrderedKeys();
    for (let i = 0; i < 5_000; i += 1) {
      keys.add(String(i).padStart(8, "0"));
      if (i >= 100) expect(keys.delete(String(i - 100).padStart(8, "0"))).toBe(true);
    }
    expect(keys.size).toBe(100);
    expect(keys.ceiling("")).toBe("00004900");
  });
});
