import { expect, it } from "vitest";
import { SequenceMap } from "./sequence-map.ts";

it("agrees with a Map while it wraps around, grows and empties", () => {
  const map = new SequenceMap();
  const model = new Map();
  for (let sequence = 2 ** 32 - 300, step = 0; step < 600; step += 1, sequence += 1 + (step % 3)) {
    map.add(sequence, { sequence });
    model.set(sequence, { sequence });
    while (model.size > Math.floor((step % 200) / 10)) {
      const key = [...model.keys()][(step * 7) % model.size];
      model.delete(key);
      map.delete(key);
      map.delete(key);
    }
    const near = Array.from({ length: 200 }, (_, i) => sequence - 100 + i);
    expect(near.map((key) => map.get(key))).toEqual(near.map((key) => model.get(key)));
    expect([map.size, ...map.values()]).toEqual([model.size, ...model.values()]);
  }
});

it("yields values that are added during an iteration, and skips deleted ones", () => {
  const map = new SequenceMap();
  for (const sequence of [1, 2, 3]) map.add(sequence, { sequence });
  const seen = [];
  for (const { sequence } of map.values()) {
    seen.push(sequence);
    map.delete(sequence);
    map.delete(2);
    if (sequence === 1) map.add(100, { sequence: 100 });
  }
  expect(seen).toEqual([1, 3, 100]);
});
