import { expect, it } from "vitest";
import { lineEndingOf, withLineEndings } from "./line-endings.ts";

it.each([
  ["a\r\nb\r\n", "a\nc\nd\n", "a\r\nc\r\nd\r\n"],
  ["a\nb", "a\nc", "a\nc"],
  ["windows\r\nunix\n", "#!/bin/sh\necho\n", "#!/bin/sh\necho\n"],
  ["a\nb\r\nc\rd", "a\nb\nc\rd", "a\nb\r\nc\rd"],
  ["a\r\nb\r\nc\nd\r\n", "x\nb\ny\nd\n", "x\nb\r\ny\nd\r\n"],
  ["a\n\r\nb\n\nc", "a\nb\n\nc", "a\nb\n\nc"],
  ["a=1\r\nb=2\nc=3\r\n", "a=15\nb=25\nc=35\n", "a=15\r\nb=25\nc=35\r\n"],
  ["a=1\nb=2\r\n\r\n", "a=1\nnew\nb=\n\n", "a=1\nnew\nb=\r\n\r\n"],
  ["a=1\n\r\n", "a=1\nx\n", "a=1\nx\r\n"],
])("preserves line endings: %j edited to %j is saved as %j", (original, edited, saved) =>
  expect(withLineEndings(edited, lineEndingOf(original), original)).toBe(saved),
);
