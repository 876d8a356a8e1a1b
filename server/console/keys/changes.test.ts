import { expect, it } from "vitest";
import { hasMarks, linesBetween, marked, merged } from "./changes.js";

const base = "a\nb\nc\nd\ne";

it("merges edits to different lines, but not edits to the same line", () => {
  expect(merged("A\nb\nc\nd\ne", base, "a\nb\nc\nd\nE")).toBe("A\nb\nc\nd\nE");
  expect(merged("a\nb\nX\nd\ne", base, "a\nb\nY\nd\ne")).toBeUndefined();
  expect(merged("a\nb\nX\nd\ne", base, "a\nb\nX\nd\ne")).toBe("a\nb\nX\nd\ne");
});

it("marks merge conflicts, and detects unresolved markers", () => {
  const both = marked("A\nb\nX\nd\ne", base, "a\nb\nY\nd\nE") ?? "";
  expect(both).toBe("A\nb\n<<<<<<< yours\nX\n=======\nY\n>>>>>>> theirs\nd\nE");
  expect([hasMarks(both), hasMarks("A\nb\nX\nd\nE")]).toEqual([true, false]);
});

it("reports removed and added lines, and skips the diff of very long texts", () => {
  expect(linesBetween("a\nb", "a\nc")).toEqual([
    { kind: "same", text: "a" },
    { kind: "gone", text: "b" },
    { kind: "new", text: "c" },
  ]);
  expect(linesBetween("a", "")).toEqual([{ kind: "gone", text: "a" }]);
  const long = "x\n".repeat(20_000);
  expect(linesBetween(long, long)).toBeUndefined();
  expect(merged(long, long, long)).toBeUndefined();
});
