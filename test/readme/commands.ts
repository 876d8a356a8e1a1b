import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect } from "vitest";
import { root } from "../cli/cli-run.ts";
import { onFastMachine } from "../cli/doctor-report.ts";
import { codeBlocks } from "./code-block.ts";

/** Ends a command that hangs. */
export const HANG_MS = 240_000;

/**
 * Runs the commands of a README, and the first commands of the manual, in `cwd` on a cluster of three nodes.
 * Checks their output.
 */
export async function expectCommandsToWork(
  readme: string,
  cwd: string,
  env: NodeJS.ProcessEnv,
): Promise<void> {
  const commands = [readme, join(root, "docs/cli.md"), join(root, "docs/checker.md")]
    .flatMap((page) => codeBlocks(readFileSync(page, "utf8")))
    // Skip blocks that install, start a cluster or run the test suite.
    .filter(({ language, code }) => language === "sh" && !/^npm /m.test(code))
    .map(({ code }) => code)
    .join("\n");
  // On a slow machine, the doctor exits with 1. Its report is checked below.
  const script = commands.replace(/^quorate doctor/m, "$& || [ $? = 1 ]");
  const args = ["--norc", "-euo", "pipefail", "-c", script];
  const { stdout, stderr } = await promisify(execFile)("bash", args, { cwd, env, timeout: HANG_MS }).catch(
    (failure: Error & { stdout: string }) => {
      throw new Error(`${failure.message}${failure.stdout}`);
    },
  );
  expect(stderr).toBe("");
  expect(stdout).toMatch(/^NAME +ENDPOINT +ROLE/);
  // `get` prints the value without a trailing newline.
  expect(stdout).toMatch(/postgres:\/\/db1\d+\tPUT\t\/app\/db\tpostgres:\/\/db1$/m);
  expect(stdout).toMatch(/^illegal: key "x" is not linearizable$/m);
  expect(stdout).toMatch(/^exit code 1$/m);
  expect(onFastMachine(1, stdout).output).toMatch(/^checked 3 nodes: no problems found$/m);
}
