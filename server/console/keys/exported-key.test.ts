import { expect, it } from "vitest";
import { exportedKeys, lineOf } from "./exported-key.ts";
import { bytesOf, fieldOf } from "./value.ts";

it("round-trips arbitrary values through an export", () => {
  const entries = [
    {
      path: "/a/ä b",
      value: fieldOf('{"x": "\r\n"}'),
      createRevision: "3",
      modRevision: "4",
      version: "2",
      user: "ann",
    },
    { path: "/empty" },
    { path: "/binary", value: btoa("\x00\xff"), leaseId: "7" },
  ];
  const text = entries.map((entry) => lineOf(entry)).join("");
  expect(text.split("\n", 1)).toEqual([
    '{"key":"/a/ä b","value":"{\\"x\\": \\"\\r\\n\\"}","createRevision":3,"modRevision":4,"version":2,"lease":0,"user":"ann"}',
  ]);
  expect(exportedKeys(text)).toMatchObject(
    entries.map(({ path, value = "", leaseId }) => ({
      key: path,
      value: bytesOf(value),
      leased: leaseId !== undefined,
    })),
  );
});

it("keeps the last of duplicate keys in an export, and reads only keys and values", () => {
  expect(exportedKeys('{"key":"/a","value":"1"}\n\n{"key":"/a","value":"2"}')).toMatchObject([
    { key: "/a", value: bytesOf(btoa("2")), leased: false },
  ]);
});

it("gives a key its whole TTL if the node did not say what is left of it", () => {
  expect(exportedKeys(lineOf({ path: "/a", leaseId: "7", ttlMs: "900" }))).toMatchObject([
    { remainingMs: 900 },
  ]);
});

it("records a leased key's remaining TTL and its cluster", () => {
  const line = lineOf({ path: "/a", leaseId: "7", remainingMs: "500" }, "ours");
  expect(exportedKeys(line)).toMatchObject([{ remainingMs: 500, origin: { lease: 7, history: "ours" } }]);
});

it.each([
  "x",
  "7",
  "null",
  '{"key":"/a"}',
  '{"key":"/a","value":7}',
  '{"key":"/a","value":"é","encoding":"base64"}',
])("rejects the invalid line %s and reports its line number", (line) =>
  expect(() => exportedKeys(`{"key":"/a","value":""}\n${line}`)).toThrow("line 2"),
);
