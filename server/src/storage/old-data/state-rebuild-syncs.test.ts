import { fstatSync, fsyncSync, renameSync, statSync } from "node:fs";
import { expect, it, vi } from "vitest";
import { connect } from "../sqlite.ts";
import { save, temporaryDirectory, withLargeValues } from "../state/state.test-support.ts";
import { rebuildIfOld } from "./state-rebuild.ts";

vi.mock("node:fs", { spy: true });

it("syncs the rewritten file before its rename, and the directory afterwards", () => {
  const directory = temporaryDirectory();
  save(withLargeValues(1), directory.stateFile);
  connect(directory.stateFile).exec("PRAGMA auto_vacuum = NONE; VACUUM").close();
  const syncs: unknown[] = [];
  const renames = vi.mocked(renameSync).mockClear();
  vi.mocked(fsyncSync).mockImplementation((descriptor) => {
    syncs.push({ inode: fstatSync(descriptor).ino, renames: renames.mock.calls.length });
  });
  rebuildIfOld(directory, () => undefined);
  expect(syncs).toEqual([
    { inode: statSync(directory.stateFile).ino, renames: 0 },
    { inode: statSync(directory.path).ino, renames: 1 },
  ]);
});
