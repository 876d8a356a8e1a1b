import { describe, expect, it } from "vitest";
import { entry } from "../../test-support/entry.ts";
import { entryFields, entryJson, valueJson, valueLine } from "./entry.ts";

describe("an entry in JSON", () => {
  it("an entry's JSON has exactly the documented fields, with a text value unchanged", () => {
    expect(entryJson(entry("/a", "grüße"))).toEqual({
      key: "/a",
      value: "grüße",
      createRevision: 2,
      modRevision: 3,
      version: 2,
      lease: 0,
    });
  });

  it("includes the user who wrote the entry, if known", () => {
    const byAnna = entry("/a", "1", "anna");
    expect(entryJson(byAnna)).toMatchObject({ key: "/a", user: "anna" });
    expect(entryFields(byAnna)).toMatch(/^by +anna$/m);
    expect(entryFields(entry("/a", "1"))).not.toMatch(/^by/m);
  });

  it("encodes a non-UTF-8 value as base64 and marks the encoding", () => {
    expect(valueJson(Uint8Array.of(0xff, 0x00))).toEqual({ value: "/wA=", encoding: "base64" });
  });

  it("preserves a byte order mark in a text value", () => {
    const json = valueJson(Uint8Array.of(0xef, 0xbb, 0xbf, 0x41));
    expect(Buffer.from(json.value)).toEqual(Buffer.from([0xef, 0xbb, 0xbf, 0x41]));
  });
});

describe("a value on one line", () => {
  it("escapes control characters and line breaks in a value", () => {
    expect(valueLine(Buffer.from("a\u001b[2J\nb\u007f\u0085"))).not.toMatch(/\p{Cc}/u);
    expect(valueLine(Buffer.from("a\nb"))).toBe("a\\nb");
  });

  it("shows the size of a binary value", () => {
    expect(valueLine(Uint8Array.of(0xff, 1, 2))).toBe("(3 bytes, binary)");
  });
});
