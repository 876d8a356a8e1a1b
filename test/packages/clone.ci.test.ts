import { execFile } from "node:child_process";
import {
  appendFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterEach, beforeEach, expect, it } from "vitest";
import { root } from "../cli/cli-run.ts";
import { withProgram } from "./usage.ts";

const run = promisify(execFile);
let clone: string;

/** Copies the sources of the product, which have never been built there. */
beforeEach(async () => {
  clone = mkdtempSync(join(tmpdir(), "quorate-clone-"));
  const listing = ["ls-files", "--cached", "--others", "--exclude-standard", ":!test", ":!*.test.ts"];
  const { stdout } = await run("git", listing, { cwd: root });
  for (const file of stdout
    .trim()
    .split("\n")
    .filter((each) => existsSync(join(root, each))))
    cpSync(join(root, file), join(clone, file));
});

afterEach(() => {
  rmSync(clone, { recursive: true, force: true });
});

it("the server and the command line run from their sources", async () => {
  symlinkSync(join(root, "node_modules"), join(clone, "node_modules"));
  const options = { cwd: clone, env: process.env };
  const quorate = (...args: string[]) => run(process.execPath, ["cli/src/main.ts", ...args], options);
  const dev = ["cli/src/main.ts", "dev", "--nodes", "1", "--port", "0", "--data-dir", "data"];
  await withProgram(process.execPath, dev, options, /^ready: (\S+)\s/m, async (endpoint) => {
    const flags = ["--endpoints", endpoint, "--timeout", "2m"];
    await quorate("put", "/a", "1", ...flags);
    expect((await quorate("get", "/a", ...flags)).stdout).toBe("1");
  });
  expect(existsSync(join(clone, "dist"))).toBe(false);
});

it("a clone is built again exactly if a source has changed, or the last build has failed", async () => {
  // This bundler only counts its runs, and fails on request.
  const bundler = `import * as fs from "node:fs"; fs.appendFileSync("runs", "x"); process.exit(+fs.existsSync("broken"));`;
  for (const folder of [".bin", "tsdown/dist"])
    mkdirSync(join(clone, "node_modules", folder), { recursive: true });
  writeFileSync(join(clone, "node_modules/tsdown/dist/run.mjs"), bundler);
  const env = { ...process.env, npm_lifecycle_event: "prepare" };
  const runsAfterPreparing = async (...flags: string[]): Promise<number> => {
    await run(process.execPath, ["scripts/prepare.mjs", ...flags], { cwd: clone, env });
    return readFileSync(join(clone, "runs")).length;
  };
  expect([await runsAfterPreparing(), await runsAfterPreparing()]).toEqual([1, 1]);
  expect([await runsAfterPreparing("--types"), await runsAfterPreparing("--types")]).toEqual([2, 2]);
  writeFileSync(join(clone, "common/src/json.test.ts"), "");
  expect(await runsAfterPreparing()).toBe(2);
  appendFileSync(join(clone, "common/src/json.ts"), "\n");
  expect(await runsAfterPreparing()).toBe(3);
  rmSync(join(clone, "common/src/json.ts"));
  writeFileSync(join(clone, "broken"), "");
  await expect(runsAfterPreparing()).rejects.toThrow("building failed");
  rmSync(join(clone, "broken"));
  expect(await runsAfterPreparing()).toBe(5);
});
