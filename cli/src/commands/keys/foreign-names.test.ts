import { expect, it } from "vitest";
import { nameOfBytes, pathWithSlash } from "./foreign-names.ts";

const deep = (parts: number): string => "/a".repeat(parts);
const long = (bytes: number): string => `/${"a".repeat(bytes - 1)}`;

it.each(["/foo", "/a b/ü", "/a/.b/...", "/\ufeff", deep(64), long(1_024)])(
  "uses the path %j unchanged as a key name",
  (path) => {
    expect(nameOfBytes(Buffer.from(path))).toBe(path);
  },
);

it.each([
  ...["foo", "registry/", "/", "/a/", "//a", "/a//b", "/a/./b", "/..", "etcd:foo"],
  ...[deep(65), long(1_025)],
])("names the non-path key %j by its escaped bytes", (key) => {
  expect(nameOfBytes(Buffer.from(key))).toBe(`etcd:${key}`);
});

it("escapes bytes outside printable ASCII, including invalid UTF-8", () => {
  expect(nameOfBytes(Buffer.from("/a\n%", "latin1"))).toBe("etcd:/a%0a%25");
  expect(nameOfBytes(Buffer.from([0x2f, 0xff]))).toBe("etcd:/%ff");
  expect(nameOfBytes(Buffer.from([0x2f, 0xfe]))).toBe("etcd:/%fe");
});

it("detects keys that become paths with a leading slash", () => {
  const names = ["etcd:foo/%c3%bc", "etcd:registry/", "etcd:/a/", "/foo"];
  expect(names.map(pathWithSlash)).toEqual(["/foo/ü", undefined, undefined, undefined]);
});
