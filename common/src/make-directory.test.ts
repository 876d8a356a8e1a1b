import { mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { makeDirectory, makePrivateDirectory } from "./make-directory.ts";

const root = mkdtempSync(join(tmpdir(), "quorate-directory-"));
afterAll(() => rmSync(root, { recursive: true }));

it("creates missing parents with the same mode, and accepts an existing directory", () => {
  makePrivateDirectory(join(root, "a/b"));
  makeDirectory(join(root, "a/b"));
  expect(["a", "a/b"].map((path) => statSync(join(root, path)).mode & 0o777)).toEqual([0o700, 0o700]);
});

it("throws if a file has the name", () => {
  writeFileSync(join(root, "file"), "");
  expect(() => makeDirectory(join(root, "file"))).toThrow("EEXIST");
});
