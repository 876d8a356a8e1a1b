import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, it } from "vitest";
import { root } from "../cli/cli-run.js";
import { onFastMachine } from "../cli/doctor-report.js";
import { LocalCluster } from "../cluster/local-cluster.js";
import { installQuorate } from "../packages/quorate-package.js";
import { codeBlocks } from "./code-block.js";

const run = promisify(execFile);
/** Ends a command that hangs. */
const HANG_MS = 240_000;

const blocks = codeBlocks(readFileSync(join(root, "README.md"), "utf8"));
const tour = codeBlocks(readFileSync(join(root, "docs/sdk.md"), "utf8")).filter(
  ({ language }) => language === "ts",
);
/** Skip blocks that start a cluster, run the test suite or build a container. */
const shellBlocks = blocks.filter(
  ({ language, code }) => language === "sh" && !/^(?:npm|docker) /m.test(code),
);
const programBlocks = blocks.filter(({ language }) => language === "js");
/** The endpoints of `npm start`, as they appear in the README. */
const PRINTED_ENDPOINTS = '"127.0.0.1:7400,127.0.0.1:7410,127.0.0.1:7420"';

let cluster: LocalCluster;
let dir: string;

beforeAll(async () => {
  cluster = await LocalCluster.start();
  dir = mkdtempSync(join(tmpdir(), "quorate-readme-"));
});

afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
  rmSync(dir, { recursive: true, force: true });
});

function environment(): NodeJS.ProcessEnv {
  return { ...process.env, QUORATE_ENDPOINTS: cluster.endpoints.join(",") };
}

it("README's commands work, from top to bottom", async () => {
  const commands = shellBlocks.map(({ code }) => code).join("\n");
  // On a slow machine, the doctor exits with 1. Its report is checked below.
  const script = commands.replace(/^quorate doctor/m, "$& || [ $? = 1 ]");
  const { stdout, stderr } = await run("bash", ["--norc", "-euo", "pipefail", "-c", script], {
    cwd: root,
    env: environment(),
    timeout: HANG_MS,
  }).catch((failure: Error & { stdout: string }) => {
    throw new Error(`${failure.message}${failure.stdout}`);
  });
  expect(stderr).toBe("");
  expect(stdout).toMatch(/^NAME +ENDPOINT +ROLE/);
  // `get` prints the value without a trailing newline.
  expect(stdout).toMatch(/postgres:\/\/db1\d+\tPUT\t\/app\/db\tpostgres:\/\/db1$/m);
  expect(stdout).toMatch(/^illegal: key "x" is not linearizable$/m);
  expect(stdout).toMatch(/^exit code 1$/m);
  expect(onFastMachine(1, stdout).output).toMatch(/^checked 3 nodes: no problems found$/m);
});

it("the programs of README and of the SDK's tour compile and work, from top to bottom", async () => {
  // Install only what the README's installation provides.
  await installQuorate(dir, ["@types/node"]);
  writeFileSync(join(dir, "package.json"), '{ "type": "module" }');
  const first = programBlocks.map(({ code }) => code).join("\n");
  expect(first).toContain(PRINTED_ENDPOINTS);
  writeFileSync(join(dir, "first.mjs"), first.replace(PRINTED_ENDPOINTS, "process.env.QUORATE_ENDPOINTS"));
  writeFileSync(join(dir, "tour.ts"), tour.map(({ code }) => code).join("\n"));
  const options = "--strict --target ES2022 --lib ES2023,ESNext.Disposable --module NodeNext --types node";
  const tsc = join(root, "node_modules/typescript/bin/tsc");
  const compiled = await run(process.execPath, [tsc, ...options.split(" "), "tour.ts"], {
    cwd: dir,
  }).catch((failure: { stdout: string }) => failure);
  expect(compiled.stdout).toBe("");
  const settings = { cwd: dir, env: environment(), timeout: HANG_MS };
  expect(await run(process.execPath, ["first.mjs"], settings)).toEqual({
    stdout: "postgres://db1\nworker-1\n",
    stderr: "",
  });
  const { stdout, stderr } = await run(process.execPath, ["tour.js"], settings);
  expect(stderr).toBe("");
  expect(stdout.trimEnd().split("\n")).toEqual([
    "postgres://db1 true",
    "1",
    "true",
    "put /config/db postgres://db2",
    "put /config/previous postgres://db1",
    "[ '/services/api/1' ]",
    "/services/api/1",
    "hello",
    "no work under the lock from here on",
    expect.stringMatching(/^worker-1 \d+$/),
    "refused: the lock is not held under that token",
  ]);
});
