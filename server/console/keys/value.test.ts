import { expect, it } from "vitest";
import { bytesOf, fieldOf, formsOf, jsonOf, shownAs, textOf } from "./value.ts";

it("indents JSON in the standard style", () => {
  const value = { a: [1, { b: 'x: "{,}" \\' }, [], {}], "": null, c: "ä\n", d: [[true]] };
  expect(jsonOf(JSON.stringify(value))).toBe(JSON.stringify(value, undefined, 2));
  expect(jsonOf(` ${JSON.stringify(value, undefined, 7)}\n`)).toBe(JSON.stringify(value, undefined, 2));
  expect(jsonOf('["\\u00e4\\u0007"]')).toBe('[\n  "ä\\u0007"\n]');
  for (const text of ["", "7", "{", "[1,]", undefined]) expect(jsonOf(text)).toBeUndefined();
});

it("shows long JSON numbers without rounding", () => {
  expect(jsonOf('{"id":9007199254740993,"ratio":1.0,"far":1e400,"id":2}')).toBe(
    '{\n  "id": 9007199254740993,\n  "ratio": 1.0,\n  "far": 1e400,\n  "id": 2\n}',
  );
});

it("indents a value of a megabyte", () => {
  const text = JSON.stringify(["x\\".repeat(300_000), "y".repeat(400_000)]);
  expect(jsonOf(text)).toBe(JSON.stringify(JSON.parse(text), undefined, 2));
});

it("distinguishes text from binary values, and displays both", () => {
  const binary = btoa("\x00\xff");
  expect(textOf(bytesOf(binary))).toBeUndefined();
  expect(formsOf(bytesOf(binary))).toEqual(["hex"]);
  expect(shownAs("text", bytesOf(binary))).toContain("00 ff");
  expect(textOf(bytesOf(fieldOf("\ufeffä\r\n")))).toBe("\ufeffä\r\n");
  expect(textOf(bytesOf(undefined))).toBe("");
});

it.each([
  ['{"a":1}', "json yaml text hex"],
  ["a: 1\nb: [2]\n", "yaml json hex"],
  ["- a\n", "yaml json hex"],
  ["10.0.0.1:80", "text hex"],
  ["http://host/", "text hex"],
  ["", "text hex"],
])("selects the applicable display formats for %s", (text, forms) =>
  expect(formsOf(bytesOf(fieldOf(text))).join(" ")).toBe(forms),
);
