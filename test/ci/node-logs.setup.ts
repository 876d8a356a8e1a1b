// Tells the servers of a test file where to copy their logs. quiet-reporter.ts keeps those of failed files.
import { join, relative, sep } from "node:path";
import { expect, inject } from "vitest";

declare module "vitest" {
  interface ProvidedContext {
    /** The folder for the results of this run. Undefined if another reporter was selected. */
    resultsFolder: string | undefined;
  }
}

const folder = inject("resultsFolder");
const { testPath } = expect.getState();
if (folder !== undefined && testPath !== undefined) {
  // A test runs in the root of its project.
  process.env.TEST_NODE_LOGS = join(folder, relative(".", testPath).replaceAll(sep, "_"));
}
