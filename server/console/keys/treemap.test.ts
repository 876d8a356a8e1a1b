import { expect, it } from "vitest";
import { tilesOf } from "./treemap.ts";

it("sizes treemap tiles proportionally, and omits empty parts", () => {
  const parts = [
    { name: "a", bytes: 10 },
    { name: "empty", bytes: 0 },
    { name: "b", bytes: 70 },
    { name: "c", bytes: 20 },
  ];
  const tiles = tilesOf(parts);
  expect(tiles.map(({ part }) => part.name)).toEqual(["b", "c", "a"]);
  for (const { part, width, height } of tiles) expect((width * height) / 100).toBeCloseTo(part.bytes);
  expect(tilesOf([])).toEqual([]);
});
