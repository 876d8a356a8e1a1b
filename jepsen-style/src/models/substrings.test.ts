import { expect, it } from "vitest";
import { occurring } from "./substrings.ts";

it.each([20, 2_000])("finds which of %i parts occur, also if they overlap or end a text", (count) => {
  const parts = ["", ...Array.from({ length: count }, (_, n) => String(n))];
  const texts = ["1234", "", "10 1999"];
  expect(occurring(parts, texts)).toEqual(
    new Set(parts.filter((part) => texts.some((text) => text.includes(part)))),
  );
});
