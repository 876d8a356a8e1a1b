import fs, { type PathLike } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { relative } from "node:path";
import { onTestFinished, vi } from "vitest";

/** Records the test's syncs, renames and removals below a folder, in order and without process IDs. */
export function recordFileSteps(folder: string): string[] {
  const { openSync, renameSync, rmSync } = fs;
  const steps: string[] = [];
  const name = (path: PathLike) => relative(folder, String(path)).replace(`.${process.pid}`, "") || ".";
  const opened = new Map<number, string>();
  const spies = [
    vi.spyOn(fs, "openSync").mockImplementation((path, ...rest) => {
      const descriptor = openSync(path, ...rest);
      opened.set(descriptor, name(path));
      return descriptor;
    }),
    vi
      .spyOn(fs, "fsyncSync")
      .mockImplementation((descriptor) => steps.push(`sync ${opened.get(descriptor)}`)),
    vi.spyOn(fs, "renameSync").mockImplementation((from, to) => {
      steps.push(`rename to ${name(to)}`);
      renameSync(from, to);
    }),
    vi.spyOn(fs, "rmSync").mockImplementation((path, options) => {
      if (fs.existsSync(path)) steps.push(`remove ${name(path)}`);
      rmSync(path, options);
    }),
  ];
  syncBuiltinESMExports();
  onTestFinished(() => {
    for (const spy of spies) spy.mockRestore();
    syncBuiltinESMExports();
  });
  return steps;
}
