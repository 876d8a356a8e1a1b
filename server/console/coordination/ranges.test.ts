import { expect, it } from "vitest";
import { rangesOf } from "./ranges.ts";

it.each([
  [[], ""],
  [[4], "4"],
  [[0, 1, 2, 5, 7, 8], "0–2, 5, 7–8"],
] as const)("formats the numbers %j as the ranges %s", (numbers, text) =>
  expect(rangesOf(numbers)).toBe(text),
);
