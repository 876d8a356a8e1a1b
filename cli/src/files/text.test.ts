import { expect, it } from "vitest";
import { readLines, textIn } from "./text.ts";

const text = '{"key": "/ü"}\r\n\r\n{"key": "/\u{1f511}\u0a0d"}';
const lines = ['{"key": "/ü"}', "", '{"key": "/\u{1f511}\u0a0d"}'];
const littleEndian = Buffer.from(`\ufeff${text}`, "utf16le");

async function linesOf(bytes: Buffer, chunkBytes: number): Promise<string[]> {
  async function* chunks(): AsyncGenerator<Uint8Array> {
    for (let at = 0; at < bytes.length; at += chunkBytes) yield bytes.subarray(at, at + chunkBytes);
  }
  const found: string[] = [];
  for await (const line of readLines(chunks(), "import")) found.push(line);
  return found;
}

it.each([
  ["UTF-8", Buffer.from(text)],
  ["UTF-8 with a byte-order mark", Buffer.from(`\ufeff${text}`)],
  ["UTF-16", littleEndian],
  ["UTF-16, big-endian", Buffer.from(littleEndian).swap16()],
])("decodes %s, whole and line by line, for any chunk size", async (_, bytes) => {
  expect(textIn(bytes, "file")).toBe(text);
  for (const chunkBytes of [1, 3, bytes.length]) expect(await linesOf(bytes, chunkBytes)).toEqual(lines);
});

it("rejects truncated UTF-16 and a partial byte order mark", async () => {
  await expect(linesOf(littleEndian.subarray(0, -1), 8)).rejects.toThrow(
    "import: the text is not valid UTF-16",
  );
  await expect(linesOf(Buffer.of(0xff), 8)).rejects.toThrow("import: line 1 is not valid UTF-8");
});

it("accepts valid characters that resemble the marks for invalid bytes", async () => {
  const line = "\ufffd\ufffe\u{1f4ff}";
  expect(await linesOf(Buffer.from(line), 1)).toEqual([line]);
});
