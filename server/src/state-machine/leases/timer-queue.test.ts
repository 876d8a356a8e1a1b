import { expect, test } from "vitest";
import { type Queued, TimerQueue } from "./timer-queue.ts";

test("the timer queue returns items in deadline order after arbitrary insertions and removals", () => {
  const queue = new TimerQueue<Queued>();
  const queued = new Set<Queued>();
  // A deterministic pseudo-random sequence.
  let state = 12_345;
  const random = (below: number) => {
    state = (Math.imul(state, 1_103_515_245) + 12_345) & 0x7fffffff;
    return (state >>> 8) % below;
  };
  for (let i = 0; i < 5_000; i++) {
    const dice = random(4);
    const known = dice < 2 ? [...queued][random(queued.size + 1)] : undefined;
    if (known !== undefined && dice === 0) {
      queue.remove(known);
      queue.remove(known);
      queued.delete(known);
    } else {
      const item = known ?? { dueMs: 0, at: -1 };
      queue.schedule(item, random(500));
      queued.add(item);
    }
    expect(queue.size).toBe(queued.size);
  }
  const expected = [...queued].map(({ dueMs }) => dueMs).sort((a, b) => a - b);
  const found: number[] = [];
  for (let item = queue.first; item !== undefined; item = queue.first) {
    found.push(item.dueMs);
    queue.remove(item);
  }
  expect(found).toEqual(expected);
  expect(expected.length).toBeGreaterThan(500);
});
