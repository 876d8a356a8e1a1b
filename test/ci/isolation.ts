import { readdirSync, readFileSync } from "node:fs";
import { join, posix } from "node:path";

/** The folders that contain tests, relative to the repository root. */
export const testFolders: readonly string[] = [
  ...["proto", "common", "server", "sdk", "cli", "jepsen-style"].map((workspace) => `${workspace}/src`),
  "server/console",
  "test",
];

/**
 * Returns whether a test file needs its own process. Under a fake clock, a timer that an earlier file left
 * behind would schedule fake timers. A mock does not replace a module that an earlier file has loaded.
 */
export function needsOwnProcess(source: string): boolean {
  return /\b(?:useFakeTimers|vi\s*\.(?:mock|doMock|setSystemTime))\(/.test(source);
}

/** Lists the test files that need their own process, relative to `root`. */
export function filesToIsolate(root: string): string[] {
  return testFilesWhere(root, needsOwnProcess);
}

/** Lists the test files that use `steadyClock` and no other fake. They share processes only with each other. */
export function filesOnSteadyClock(root: string): string[] {
  return testFilesWhere(root, (source) => /^steadyClock\(\);$/m.test(source) && !needsOwnProcess(source));
}

function testFilesWhere(root: string, matches: (source: string) => boolean): string[] {
  return testFolders
    .flatMap((folder) => testFilesIn(root, folder))
    .filter((file) => matches(readFileSync(join(root, file), "utf8")));
}

function testFilesIn(root: string, folder: string): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((item) => {
    const path = posix.join(folder, item.name);
    if (!item.isDirectory()) return path.endsWith(".test.ts") ? [path] : [];
    return testFilesIn(root, path);
  });
}
