import * as fc from "fast-check";
import { expect, it } from "vitest";
import { linesBetween } from "./changes.ts";

const side = (lines, without) => lines.flatMap(({ kind, text }) => (kind === without ? [] : text)).join("\n");

it("reports removed and added lines", () => {
  expect(linesBetween("a\nb", "a\nc")).toEqual([
    { kind: "same", text: "a" },
    { kind: "gone", text: "b" },
    { kind: "new", text: "c" },
  ]);
  expect(linesBetween("a", "")).toEqual([{ kind: "gone", text: "a" }]);
});

it("a diff contains both texts", () => {
  const text = fc.array(fc.constantFrom("a", "b", "c", "")).map((lines) => lines.join("\n"));
  fc.assert(
    fc.property(text, text, (before, after) => {
      const lines = linesBetween(before, after);
      expect([side(lines, "new"), side(lines, "gone")]).toEqual([before, after]);
    }),
    { seed: 1 },
  );
});

it("compares texts of any length, and with any number of changes", () => {
  const long = "x\n".repeat(200_000);
  expect(linesBetween(`${long}a`, `b\n${long}a`).filter(({ kind }) => kind !== "same")).toHaveLength(1);
  const [before, after] = ["x", "y"].map((line) => `first\n${`${line}\n`.repeat(5_000)}last`);
  const lines = linesBetween(before, after);
  expect([side(lines, "new"), side(lines, "gone"), lines.length]).toEqual([before, after, 10_002]);
});
