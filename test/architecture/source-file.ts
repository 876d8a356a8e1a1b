import { readdirSync, readFileSync } from "node:fs";
import { join, relative, sep } from "node:path";

/** A source file of the repository. */
export interface SourceFile {
  /** Relative to the root of the repository, with slashes. */
  readonly path: string;
  readonly source: string;
}

/** A rule violation, with a suggested fix. */
export interface Violation {
  readonly path: string;
  /** One-based line number; 0 for the whole file. */
  readonly line: number;
  readonly message: string;
}

/** Folders that contain no project source code. */
const ignoredFolders = new Set(["node_modules", "dist", "gen", ".git", ".quorate", "jepsen-runs"]);
const sourceEnding = /\.(?:ts|mts|cts|js|mjs|cjs)$/;

/** Reads every TypeScript and JavaScript file under `root`, except examples and generated code. */
export function readSources(root: string): SourceFile[] {
  const manual = join(root, "docs", sep);
  const files = filesBelow(root).filter((file) => !file.startsWith(manual));
  return files.map((file) => ({
    path: relative(root, file).split(sep).join("/"),
    source: readFileSync(file, "utf8"),
  }));
}

function filesBelow(folder: string): string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((item) => {
    const path = join(folder, item.name);
    if (item.isDirectory()) return ignoredFolders.has(item.name) ? [] : filesBelow(path);
    return item.isFile() && sourceEnding.test(item.name) ? [path] : [];
  });
}

/** `quorate/testing` is a workspace of its own, although it is inside the SDK's folder. */
const testingWorkspace = "sdk/testing";

/** Programs that use the SDK as a user would, and are not part of it. */
const examples = "sdk/examples/";

/** Returns the workspace that contains a file. */
export function workspaceOf(path: string): string {
  if (path.startsWith(examples)) return "test";
  return path.startsWith(`${testingWorkspace}/`) ? testingWorkspace : (path.split("/", 1)[0] ?? "");
}

/** Whether a file exists for tests only: a test, or a file that only tests import. */
export function isTestFile(path: string): boolean {
  if (workspaceOf(path) === testingWorkspace) return /\.test\./.test(path);
  return /\.test\.|\.test-|\/test-support\/|\/testing\//.test(path) || path.startsWith("test/");
}
