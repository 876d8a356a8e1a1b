import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { NOT_TEXT } from "#common/line-decoder";
import { readLines } from "./lines.ts";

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

it("a file from PowerShell, in UTF-16 with CRLF, is read line by line", () => {
  expect(linesOf(Buffer.from("\ufeffä\r\nb\r\n", "utf16le"))).toEqual(["ä", "b"]);
});

it("a line that spans several chunks is read whole", () => {
  const lines = ["a", "äb".repeat(2 ** 20), "c"];
  expect(linesOf(Buffer.from(lines.join("\n"))).join() === lines.join()).toBe(true);
});

it("bytes that are not UTF-8 are marked", () => {
  expect(linesOf(Buffer.from("a\nä\nö", "latin1"))).toEqual(["a", NOT_TEXT, NOT_TEXT]);
});

it("plain lines are read alike among others, across many chunks", () => {
  const lines = Array.from({ length: 100_000 }, (_, n) =>
    n % 7 === 0 ? "" : n === 50_000 ? "ä" : `line ${n}`,
  );
  const text = lines
    .map((line, n) => `${n === 70_000 ? "\ufeff" : ""}${line}${n === 30_000 ? "\r" : ""}\n`)
    .join("");
  for (const bytes of [Buffer.from(text), Buffer.from(`\ufeff${text}`, "utf16le")])
    expect(linesOf(bytes).join("\n") === lines.join("\n")).toBe(true);
});
