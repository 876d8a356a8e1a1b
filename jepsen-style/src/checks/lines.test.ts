import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { NOT_TEXT } from "../history/history-error.js";
import { readLines } from "./lines.js";

const folder = mkdtempSync(join(tmpdir(), "quorate-lines-"));
afterAll(() => rmSync(folder, { recursive: true }));

function linesOf(bytes: Buffer): string[] {
  const path = join(folder, "history");
  writeFileSync(path, bytes);
  return [...readLines(path)];
}

it("a file is read line by line, without its byte-order mark", () => {
  expect(linesOf(Buffer.from("\ufeffä\nö \ufffd"))).toEqual(["ä", "ö \ufffd"]);
});

it("a file whose lines end with a carriage return alone is read line by line", () => {
  expect(linesOf(Buffer.from("a\rb\r"))).toEqual(["a", "b"]);
});

it("bytes that are not UTF-8 are marked", () => {
  expect(linesOf(Buffer.from("a\nä\nö", "latin1"))).toEqual(["a", NOT_TEXT, NOT_TEXT]);
});
