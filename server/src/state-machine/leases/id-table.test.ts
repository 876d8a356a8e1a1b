import { expect, it } from "vitest";
import { IdTable } from "./id-table.ts";

it("the id table behaves like a Map for consecutive and very large ids", () => {
  const table = new IdTable<number>();
  const map = new Map<number, number>();
  for (let at = 0; at < 5_000; at += 1) {
    const id = at % 2 === 0 ? at : 2 ** 52 - at * 2 ** 20;
    table.set(id, at);
    map.set(id, at);
    if (at % 3 === 0) {
      table.delete(id);
      map.delete(id);
    }
  }
  table.delete(-1);
  table.set(2, -1);
  map.set(2, -1);
  expect(table.size).toBe(map.size);
  const sorted = (values: Iterable<number>) => [...values].sort((a, b) => a - b);
  expect(sorted(table.values())).toEqual(sorted(map.values()));
  for (let id = 0; id < 5_000; id += 1) expect(table.get(id)).toBe(map.get(id));
});
