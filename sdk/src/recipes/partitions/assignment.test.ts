import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { type Assignment, assign, type Share } from "./assignment.ts";

const none: Assignment = new Map();
const equal = (...ids: string[]): Share[] => ids.map((id) => ({ id, weight: 1 }));
const sizes = (assignment: Assignment): number[] => [...assignment.values()].map(({ length }) => length);

/** Counts the partitions that moved even though their previous worker is still in the group. */
function moved(before: Assignment, after: Assignment): number {
  let count = 0;
  for (const [id, partitions] of before) {
    const now = after.get(id);
    if (now !== undefined) count += partitions.filter((partition) => !now.includes(partition)).length;
  }
  return count;
}

const workers = fc.uniqueArray(
  fc.record({ id: fc.constantFrom(..."abcdefghij"), weight: fc.integer({ min: 0, max: 5 }) }),
  { selector: ({ id }) => id },
);
const partitions = fc.integer({ min: 0, max: 60 });

describe("an assignment", () => {
  it("assigns each partition to one worker, in proportion to the weights", () => {
    const shares = [...equal("a", "b"), { id: "c", weight: 2 }, { id: "d", weight: 0 }];
    expect([...assign(none, shares, 8)]).toEqual([
      ["a", [0, 1]],
      ["b", [2, 3]],
      ["c", [4, 5, 6, 7]],
    ]);
    expect(assign(none, [], 8).size).toBe(0);
  });

  it("moves as few partitions as possible when a worker joins or leaves, or partitions are added", () => {
    const three = assign(none, equal("a", "b", "c"), 12);
    const four = assign(three, equal("a", "b", "c", "d"), 12);
    expect([sizes(four), moved(three, four)]).toEqual([[3, 3, 3, 3], 3]);
    const less = assign(four, equal("a", "c", "d"), 12);
    expect([sizes(less), moved(four, less)]).toEqual([[4, 4, 4], 0]);
    const more = assign(three, equal("a", "b", "c"), 14);
    expect([sizes(more), moved(three, more)]).toEqual([[5, 5, 4], 0]);
  });

  it("an assignment is complete and balanced after any changes, and stable without changes", async () => {
    await fc.assert(
      fc.property(fc.array(fc.tuple(workers, partitions), { minLength: 1, maxLength: 6 }), (steps) => {
        let assignment = none;
        for (const [shares, count] of steps) {
          const before = assignment;
          assignment = assign(before, shares, count);
          const total = shares.reduce((sum, { weight }) => sum + weight, 0);
          const given = [...assignment.values()].flat().sort((a, b) => a - b);
          expect(given).toEqual(total === 0 ? [] : Array.from({ length: count }, (_, i) => i));
          let surplus = 0;
          for (const { id, weight } of shares.filter((share) => share.weight > 0)) {
            const part = assignment.get(id)?.length ?? 0;
            expect(Math.abs(part - (count * weight) / total)).toBeLessThanOrEqual(1);
            surplus += Math.max(0, (before.get(id)?.length ?? 0) - part);
          }
          const kept = new Map([...before].map(([id, own]) => [id, own.filter((each) => each < count)]));
          expect(moved(kept, assignment)).toBeLessThanOrEqual(surplus);
          expect([...assign(assignment, [...shares].reverse(), count)]).toEqual([...assignment]);
        }
      }),
    );
  });
});
