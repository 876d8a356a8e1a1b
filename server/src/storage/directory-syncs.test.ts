import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { recordFileSteps } from "../../../test/file-steps.ts";
import { openDataDirectory } from "./data-directory.ts";
import { replaceDatabase } from "./database-files.ts";

let dir: string;
let steps: string[];

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "quorate-syncs-"));
  steps = recordFileSteps(dir);
});

afterEach(() => rmSync(dir, { recursive: true }));

it("the old write-ahead log is durably gone before a snapshot replaces the state", () => {
  for (const name of ["state.db", "state.db-wal", "incoming.db"]) writeFileSync(join(dir, name), "");
  replaceDatabase(join(dir, "state.db"), join(dir, "incoming.db"), () => undefined);
  expect(steps).toEqual(["remove state.db-wal", "sync .", "rename to state.db", "sync ."]);
});

it("a data directory is durable in its parent, whoever created it", () => {
  mkdirSync(join(dir, "made"));
  openDataDirectory(join(dir, "made"));
  expect(steps.splice(0)).toEqual(["sync made", "sync ."]);
  openDataDirectory(join(dir, "a", "b"));
  expect(new Set(steps)).toEqual(new Set(["sync .", "sync a", "sync a/b"]));
});
