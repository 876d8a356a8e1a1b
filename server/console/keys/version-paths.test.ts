import { expect, it } from "vitest";
import { versionNumbering } from "./version-paths.ts";

it("renames only the keys of published configuration versions, and never gives two entries the same path", () => {
  const paths = ["/a/.versions/7", "/a/.versions/after-0", "/a/.versions/after-3", "/a/b/after-3", "etcd:x"];
  expect(paths.map((path) => ({ path, modRevision: "9" })).map(versionNumbering())).toEqual(
    paths.map((path, at) => (at === 1 ? "/a/.versions/0000000000000009" : path)),
  );
});
