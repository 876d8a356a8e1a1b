import { expect, it } from "vitest";
import { decodeTextFile } from "./text-encoding.ts";

const text = "name: ä\r\n";
const bigEndian = Buffer.from(`\ufeff${text}`, "utf16le").swap16();

it.each([
  ["UTF-8", Buffer.from(text)],
  ["UTF-8 with a byte-order mark", Buffer.from(`\ufeff${text}`)],
  ["UTF-16", Buffer.from(`\ufeff${text}`, "utf16le")],
  ["UTF-16, big-endian", bigEndian],
])("decodes a text file in %s", (_, bytes) => {
  expect(decodeTextFile(bytes)).toBe(text);
});

it("a file in Latin-1 is rejected with advice", () => {
  expect(() => decodeTextFile(Buffer.from(text, "latin1"))).toThrow(
    "it is not in UTF-8: save it in that encoding",
  );
});
