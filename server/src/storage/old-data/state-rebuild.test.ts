import { existsSync, readFileSync, statSync } from "node:fs";
import { beforeEach, expect, it, vi } from "vitest";
import type { DataDirectory } from "../data-directory.ts";
import * as freeSpace from "../free-space.ts";
import { connect } from "../sqlite.ts";
import { contentIn, save, sql, temporaryDirectory, withLargeValues } from "../state/state.test-support.ts";
import * as stateCopy from "../state/state-copy.ts";
import { BASE_STATE_FORMAT } from "../state/state-tables.ts";
import { rebuildIfOld } from "./state-rebuild.ts";

let directory: DataDirectory;
let file: string;
let content: unknown;

beforeEach(() => {
  directory = temporaryDirectory();
  file = directory.stateFile;
  save(withLargeValues(10), file);
  connect(file).exec("PRAGMA auto_vacuum = NONE; VACUUM").close();
  content = contentIn(file);
});

function rebuild(): string {
  const messages: string[] = [];
  rebuildIfOld(directory, (message) => messages.push(message));
  return messages.join("\n");
}

function expectRebuilt(): void {
  expect(sql(file, "PRAGMA auto_vacuum")).toBe(2);
  expect(contentIn(file)).toEqual(content);
}

it("rebuilds an older version's state file only once, without changing its format version", () => {
  expect(rebuild()).toContain("rewriting state.db");
  expectRebuilt();
  expect(sql(file, "PRAGMA user_version")).toBe(BASE_STATE_FORMAT);
  expect(statSync(file).mode & 0o077).toBe(0);
  expect(rebuild()).toBe("");
});

it.each(["before", "during"])("keeps the old file if the disk is full %s the copy, and retries", (when) => {
  const { copyState } = stateCopy;
  const fail = (): never => {
    throw new Error("not enough space");
  };
  if (when === "before") vi.spyOn(freeSpace, "checkFreeSpace").mockImplementationOnce(fail);
  else vi.spyOn(stateCopy, "copyState").mockImplementationOnce((from, to) => copyState(from, to, fail));
  const before = readFileSync(file);
  expect(rebuild()).toMatch(/stays as it is.*not enough space/);
  expect(readFileSync(file).equals(before)).toBe(true);
  expect(existsSync(directory.outgoingFile)).toBe(false);
  rebuild();
  expectRebuilt();
});

it("does not replace a file that another connection has open", () => {
  const other = connect(file).exec("SELECT * FROM meta");
  const messages = rebuild();
  other.close();
  expect([messages, sql(file, "PRAGMA auto_vacuum")]).toEqual(["", 0]);
});
