import { expect, it } from "vitest";
import { wordsOf } from "./words.ts";

it.each([
  ["put /a 1", ["put", "/a", "1"]],
  ["  put   /a  'two words' ", ["put", "/a", "two words"]],
  [`put /a "it's \\"quoted\\""`, ["put", "/a", `it's "quoted"`]],
  ["put /a ''", ["put", "/a", ""]],
  ["put /a two\\ words'and more'", ["put", "/a", "two wordsand more"]],
  [String.raw`put /a "^\d+\\.\$" \d`, ["put", "/a", String.raw`^\d+\.$`, "d"]],
  ["put /a 1 # a note", ["put", "/a", "1"]],
  ["put /a b#c", ["put", "/a", "b#c"]],
  ["# a comment", []],
  ["", []],
])("splits %j into shell words", (line, words) => {
  expect(wordsOf(line)).toEqual(words);
});

it("rejects an unterminated quote", () => {
  expect(() => wordsOf("put /a 'x")).toThrow("a quote is not closed: 'x");
});
