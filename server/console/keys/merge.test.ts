import { expect, it } from "vitest";
import { firstConflictIn, isMarked, markerWarning, merge } from "./merge.ts";

/** Merges texts that have one character per line. */
function merged(mine, base, theirs) {
  const { text, hasConflicts } = merge(...[mine, base, theirs].map((each) => [...each].join("\n")));
  return hasConflicts ? "conflict" : text.replaceAll("\n", "");
}

it.each([
  ["different lines", "Abcde", "abcdE", "AbcdE"],
  ["neighbouring lines", "Abcde", "aBcde", "ABcde"],
  ["the same change", "abXde", "abXde", "abXde"],
  ["an addition and a removal", "Xabcde", "abce", "Xabce"],
  ["the same line", "abXde", "abYde", "conflict"],
  ["a line that the other removed", "abXde", "abde", "conflict"],
  ["two additions at one place", "abXcde", "abYcde", "conflict"],
  ["an addition inside a removal", "abXcde", "ae", "conflict"],
])("merging %s", (_, mine, theirs, result) => {
  expect([merged(mine, "abcde", theirs), merged(theirs, "abcde", mine)]).toEqual([result, result]);
});

it("marks merge conflicts, and detects unresolved markers", () => {
  const { text } = merge("A\nb\nX\nd\ne", "a\nb\nc\nd\ne", "a\nb\nY\nd\nE");
  expect(text).toBe("A\nb\n<<<<<<< yours\nX\n=======\nY\n>>>>>>> theirs\nd\nE");
  expect([isMarked(text, ""), isMarked("A\n=======\nE", "")]).toEqual([true, false]);
  expect(firstConflictIn(text)).toBe(text.indexOf("<"));
  expect(isMarked(text, "A\n=======\n".repeat(3))).toBe(true);
  expect(markerWarning("A\n=======\nE", "")).toContain("left over");
  expect(markerWarning("B\n=======", "A\n=======")).toBeUndefined();
});

it("keeps both sides of a long text, also if one side rewrote most of it", () => {
  const base = Array.from({ length: 6_000 }, (_, at) => `flag${at}: false`).join("\n");
  const theirs = base.replace("flag900: false", "flag900: true");
  expect(merge(`top\n${base}`, base, theirs)).toEqual({ text: `top\n${theirs}`, hasConflicts: false });
  const { text, hasConflicts } = merge(base.replaceAll("false", "no"), base, theirs);
  expect([hasConflicts, text.includes("flag900: true"), text.includes("flag900: no")]).toEqual([
    true,
    true,
    true,
  ]);
});
