import { readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { expect, it } from "vitest";
import { lockDirectory } from "./directory-lock.js";
import { KeptFile } from "./kept-file.js";
import { temporaryDirectory } from "./state/state.test-support.js";

it.each([
  ["deleted", (path: string) => rmSync(path), "first text"],
  ["truncated", (path: string) => truncateSync(path, 3), "first text"],
  ["rewritten by another process", (path: string) => writeFileSync(path, "other"), "other"],
])("a file that was %s gets the right text", (_how, change, text) => {
  const { peersFile } = temporaryDirectory();
  writeFileSync(peersFile, "first text");
  const file = new KeptFile(peersFile);
  file.read();
  expect(file.restore()).toBe(false);
  change(peersFile);
  expect(file.restore()).toBe(text === "first text");
  expect(readFileSync(peersFile, "utf8")).toBe(text);
});

it("a deleted lock is taken again, unless another process was faster", () => {
  const { lockFile } = temporaryDirectory();
  const lock = lockDirectory(lockFile);
  rmSync(lockFile);
  const other = lockDirectory(lockFile);
  expect(() => lock.restore()).toThrow("in use by another process");
  other.release();
  expect([lock.restore(), lock.restore()]).toEqual([true, false]);
  expect(() => lockDirectory(lockFile)).toThrow("in use by another process");
  lock.release();
});
