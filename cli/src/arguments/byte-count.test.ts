import { expect, it } from "vitest";
import { byteCount } from "./byte-count.ts";

it.each([
  [undefined, undefined],
  ["100", 100],
  ["16MiB", 16_777_216],
  ["1Gi", 1_073_741_824],
  ["1.5 kB", 1_500],
  ["2gb", 2_000_000_000],
])("parses %j as %j bytes", (text, bytes) => {
  expect(byteCount("bytes", text)).toBe(bytes);
});

it.each(["", "0", "-1", "1.5", "16M", "1,5GB", "99999TB"])("rejects %j as a byte count", (text) => {
  expect(() => byteCount("bytes", text)).toThrow(`--bytes: "${text}" is not`);
});
