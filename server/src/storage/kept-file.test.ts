import { readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { expect, it } from "vitest";
import { lockDirectory } from "./directory-lock.ts";
import { KeptFile } from "./kept-file.ts";
import { temporaryDirectory } from "./state/state.test-support.ts";

const TEXT = '{ "starts": 12 }';

function keptFile(): KeptFile {
  const file = new KeptFile(temporaryDirectory().peersFile);
  writeFileSync(file.path, TEXT);
  file.read();
  expect(file.restore()).toBe(false);
  return file;
}

it.each([
  ["deleted", (path: string) => rmSync(path)],
  ["truncated", (path: string) => truncateSync(path, 3)],
  ["emptied with echo", (path: string) => writeFileSync(path, "\n")],
])("a file that was %s is written again", (_how, change) => {
  const file = keptFile();
  change(file.path);
  expect(file.restore()).toBe(true);
  expect(readFileSync(file.path, "utf8")).toBe(TEXT);
});

it("a file with other JSON is reported, and left alone", () => {
  const file = keptFile();
  writeFileSync(file.path, '{ "starts": 9 }');
  expect(() => file.restore()).toThrow("another program has changed it");
  expect(readFileSync(file.path, "utf8")).toBe('{ "starts": 9 }');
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
